package org.vexor.runtime.cluster;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.vexor.base.ExponentialBackoff;
import org.vexor.packet.Endpoint;
import org.vexor.runtime.status.ConfigException;
import org.vexor.runtime.status.NodeLog;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.rpc.RpcClient;
import org.vexor.solana.rpc.RpcException;

/// Queries the RPC node and the entrypoints before a node starts. An outage of either is retried
/// with exponential backoff until it ends; only configuration errors fail. Not thread-safe.
public final class ClusterStartup {
  private static final long MAX_BACKOFF_SECONDS = 10;
  private static final int ATTEMPTS_PER_MESSAGE = 6;
  private static final Duration PORT_CHECK_TIMEOUT = Duration.ofMillis(500);

  /// Waits between attempts.
  @FunctionalInterface
  public interface Sleeper {
    void sleep(Duration duration) throws InterruptedException;
  }

  private final ClusterConfig config;
  private final Supplier<Entrypoints.Survey> query;
  private final Sleeper sleeper;
  private final NodeLog log;

  public ClusterStartup(
      ClusterConfig config, Supplier<Entrypoints.Survey> query, Sleeper sleeper, NodeLog log) {
    this.query = query;
    this.config = config;
    this.sleeper = sleeper;
    this.log = log.named("gossip");
  }

  /// Creates a follower as soon as an RPC node responds.
  ///
  /// @throws ConfigException if the node serves another cluster or rejects the credentials
  public EpochFollower follow(RpcClient client, LongSupplier clockNs)
      throws ConfigException, InterruptedException {
    for (int attempt = 0; ; attempt++) {
      try {
        return new EpochFollower(client, clockNs, log);
      } catch (RpcException e) {
        // A missing method is retried: a validator that is starting serves only a few.
        if (e.code() == RpcException.WRONG_CLUSTER || e.said().startsWith("HTTP status 401")) {
          throw new ConfigException("--rpc: " + e.getMessage(), e);
        }
        backOff(attempt, "waiting for the RPC node (--rpc): " + e.getMessage());
      }
    }
  }

  /// Learns the shred version and the public address, and checks the ports.
  ///
  /// @param tvu the TVU address, not bound yet
  /// @param pinned the configured shred version
  /// @param contacts the file of known peers
  /// @throws ConfigException if the entrypoints contradict `pinned`
  public JoinPlan plan(
      Keypair identity,
      Endpoint tvu,
      OptionalInt pinned,
      Optional<Path> contacts,
      Optional<EpochFollower> follower)
      throws ConfigException, InterruptedException {
    Entrypoints.Survey survey = awaitEntrypoints(pinned.isPresent(), !tvu.isAnyLocal());
    int version = pinned.orElseGet(() -> survey.shredVersion().orElseThrow());
    if (!survey.versions().isEmpty() && !survey.versions().contains(version)) {
      throw new ConfigException(
          "--shred-version %d: the cluster has %d; correct the option or leave it out"
              .formatted(version, survey.versions().getFirst()));
    }
    Endpoint gossip = config.gossip(tvu);
    Endpoint seen = survey.addresses().stream().findFirst().orElse(tvu);
    boolean checksPorts = !survey.answers().isEmpty() && !seen.address().isLoopbackAddress();
    List<Endpoint> unreachable =
        Stream.of(gossip, tvu)
            .filter(bind -> checksPorts && bind.port() != 0)
            .filter(
                bind ->
                    PortCheck.of(bind, survey, PORT_CHECK_TIMEOUT) instanceof PortCheck.Unreachable)
            .toList();
    var supervision =
        new JoinPlan.Supervision(
            query,
            pinned.isPresent(),
            config.gossipBind().isEmpty(),
            unreachable,
            () -> follower.flatMap(EpochFollower::clockSkew));
    return new JoinPlan(
        identity, version, gossip, seen, survey.resolved(), contacts, Optional.of(supervision));
  }

  private Entrypoints.Survey awaitEntrypoints(boolean knowsVersion, boolean knowsAddress)
      throws InterruptedException {
    for (int attempt = 0; ; attempt++) {
      Entrypoints.Survey survey = query.get();
      if (survey.shredVersion().isPresent() || (knowsVersion && !survey.answers().isEmpty())) {
        survey.failures().forEach(failure -> log.warn("no response from entrypoint " + failure));
        return survey;
      }
      if (knowsVersion && knowsAddress && !survey.resolved().isEmpty()) {
        log.info(survey.problem() + "; continuing with the configured values");
        return survey;
      }
      backOff(attempt, "waiting for the cluster (--entrypoint): " + survey.problem());
    }
  }

  private void backOff(int attempt, String why) throws InterruptedException {
    if (attempt % ATTEMPTS_PER_MESSAGE == 0) {
      log.warn(why + "; retrying");
    }
    sleeper.sleep(Duration.ofSeconds(ExponentialBackoff.delay(1, MAX_BACKOFF_SECONDS, attempt)));
  }
}
