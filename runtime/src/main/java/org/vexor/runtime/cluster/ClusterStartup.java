package org.vexor.runtime.cluster;

import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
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
  private final Consumer<Optional<String>> onWait;

  /// @param onWait receives the reason of each failed attempt, and empty when a step has succeeded
  public ClusterStartup(
      ClusterConfig config,
      Supplier<Entrypoints.Survey> query,
      Sleeper sleeper,
      NodeLog log,
      Consumer<Optional<String>> onWait) {
    this.onWait = onWait;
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
        var follower = new EpochFollower(client, clockNs, log);
        onWait.accept(Optional.empty());
        return follower;
      } catch (RpcException e) {
        // A missing method is retried: a validator that is starting serves only a few.
        if (e.code() == RpcException.WRONG_CLUSTER || e.detail().startsWith("HTTP status 401")) {
          throw new ConfigException("--rpc: " + e.getMessage(), e);
        }
        backOff(attempt, "waiting for the RPC node (--rpc): " + e.getMessage());
      }
    }
  }

  /// Plans the join of a node that may be behind a proxy or NAT.
  ///
  /// @param tvu the TVU address, not bound yet
  /// @param pinned the configured shred version
  /// @param contacts the file of known peers
  /// @param hasPublicAddress whether the address to advertise is configured
  /// @throws ConfigException if the entrypoints contradict `pinned`
  public JoinPlan plan(
      Keypair identity,
      Endpoint tvu,
      OptionalInt pinned,
      Optional<Path> contacts,
      Optional<EpochFollower> follower,
      boolean hasPublicAddress,
      ProxyUsage proxy)
      throws ConfigException, InterruptedException {
    Endpoint fallback = proxy.isRequired() ? tvu.anyLocal() : tvu;
    boolean knowsAddress = hasPublicAddress || proxy.hasBoundPorts() || !fallback.isAnyLocal();
    Entrypoints.Survey survey = awaitEntrypoints(pinned.isPresent(), knowsAddress, proxy);
    onWait.accept(Optional.empty());
    int version = pinned.orElseGet(() -> survey.shredVersion().orElseThrow());
    if (!survey.versions().isEmpty() && !survey.versions().contains(version)) {
      throw new ConfigException(
          "--shred-version %d: the cluster has %d; correct the option or leave it out"
              .formatted(version, survey.versions().getFirst()));
    }
    Endpoint gossip = config.gossip(tvu);
    Optional<Endpoint> own = survey.addresses().stream().findFirst();
    Endpoint seen =
        own.or(
                () ->
                    survey.answers().stream()
                        .filter(_ -> proxy.isAvailable())
                        .map(proxied -> proxied.answer().address().withPort(0))
                        .findFirst())
            .orElse(fallback);
    boolean checksPorts =
        own.isPresent() && !seen.address().isLoopbackAddress() && !proxy.hasBoundPorts();
    List<Endpoint> unreachable = new ArrayList<>();
    List<Endpoint> reachable = new ArrayList<>();
    for (Endpoint bind : List.of(gossip, tvu)) {
      if (checksPorts && bind.port() != 0) {
        switch (PortCheck.of(bind, survey, PORT_CHECK_TIMEOUT)) {
          case PortCheck.Reachable _ -> reachable.add(bind);
          case PortCheck.Unreachable _ -> unreachable.add(bind);
          case PortCheck.Failed(String reason) ->
              log.log(Level.DEBUG, "cannot check UDP port " + bind.port() + ": " + reason);
        }
      }
    }
    var supervision =
        new JoinPlan.Supervision(
            query,
            pinned.isPresent(),
            config.gossipBind().isEmpty(),
            unreachable,
            reachable,
            () -> follower.flatMap(EpochFollower::clockSkew),
            proxy.isRequired() && !proxy.hasBoundPorts());
    return new JoinPlan(
        identity,
        version,
        gossip,
        seen,
        survey.resolved(),
        contacts,
        Optional.of(supervision),
        UnaryOperator.identity(),
        false);
  }

  private Entrypoints.Survey awaitEntrypoints(
      boolean knowsVersion, boolean knowsAddress, ProxyUsage proxy) throws InterruptedException {
    for (int attempt = 0; ; attempt++) {
      Entrypoints.Survey survey = query.get();
      if (!survey.answers().isEmpty()
          && survey.addresses().isEmpty()
          && !knowsAddress
          && !proxy.isAvailable()) {
        // Advertising an HTTP proxy's address would direct the cluster's UDP traffic at it.
        backOff(
            attempt,
            "waiting for the cluster (--entrypoint): it is reachable only through an HTTP proxy, which hides this host's address; set --public-address, or use a MASQUE proxy with --masque-bind");
        continue;
      }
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

  private void backOff(int attempt, String reason) throws InterruptedException {
    onWait.accept(Optional.of(reason));
    if (attempt % ATTEMPTS_PER_MESSAGE == 0) {
      log.warn(reason + "; retrying");
    }
    sleeper.sleep(Duration.ofSeconds(ExponentialBackoff.delay(1, MAX_BACKOFF_SECONDS, attempt)));
  }
}
