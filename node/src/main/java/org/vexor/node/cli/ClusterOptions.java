package org.vexor.node.cli;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.vexor.node.cluster.ClusterConfig;
import org.vexor.node.cluster.ClusterStartup;
import org.vexor.node.cluster.EpochFollower;
import org.vexor.node.cluster.EpochStakes;
import org.vexor.node.cluster.JoinPlan;
import org.vexor.node.config.ConfigException;
import org.vexor.node.config.TextFile;
import org.vexor.packet.Endpoint;
import org.vexor.solana.Pubkey;
import org.vexor.solana.cluster.StakesJson;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.rpc.RpcClient;
import org.vexor.solana.rpc.RpcClients;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// What cluster a node belongs to, and whom it asks about it.
final class ClusterOptions {

  private static final int UNKNOWN = -1;

  @Option(
      names = "--shred-version",
      paramLabel = "V",
      defaultValue = "-1",
      description =
          "Expected shred version, 0 to 65535; other shreds are dropped (default: the version"
              + " that the entrypoints report)")
  private int shredVersion = UNKNOWN;

  @Mixin private ClusterAccessOptions access = new ClusterAccessOptions();

  @Option(
      names = "--stakes",
      paramLabel = "FILE",
      description =
          "Stake distribution: JSON as RPC getVoteAccounts or 'solana validators --output json' give it,"
              + " {\"identity\": lamports}, or lines of KEY LAMPORTS (default: what --rpc says, else"
              + " nobody)")
  private @Nullable Path stakes;

  @Mixin private GossipNodeOptions nodeOptions = new GossipNodeOptions();

  private @Nullable RpcClients clients;

  /// What a node knows of its cluster before it starts; closing it ends the follower.
  ///
  /// @param join how to join; empty for a node that only receives
  /// @param follower tells leaders and stakes as epochs roll; empty without an RPC node
  /// @param epochStakes the stake distribution
  record Setup(
      int shredVersion,
      Optional<JoinPlan> join,
      Optional<EpochFollower> follower,
      EpochStakes epochStakes)
      implements AutoCloseable {
    /// A live view of the lamports by identity.
    Supplier<Map<Pubkey, Long>> stakes() {
      return epochStakes::current;
    }

    @Override
    public void close() {
      follower.ifPresent(EpochFollower::close);
    }
  }

  /// Queries the RPC node and the entrypoints, and waits while either is down.
  ///
  /// @param tvu where shreds are to arrive
  Setup setup(Endpoint tvu, PrintWriter messages) throws UserException {
    Optional<Map<Pubkey, Long>> given = stakes();
    ClusterConfig config = access.config();
    OptionalInt pinned =
        joins() && shredVersion == UNKNOWN ? OptionalInt.empty() : OptionalInt.of(shredVersion());
    Keypair identity = nodeOptions.keypair();
    var startup = new ClusterStartup(config, Thread::sleep, messages);
    Optional<EpochFollower> follower = Optional.empty();
    try {
      if (asksRpc()) {
        follower = Optional.of(startup.follow(clients()));
      }
      Optional<JoinPlan> join =
          joins()
              ? Optional.of(
                  startup.plan(identity, tvu, pinned, nodeOptions.contactFile(), follower))
              : Optional.empty();
      return new Setup(
          join.map(JoinPlan::shredVersion).orElse(shredVersion),
          join,
          follower,
          new EpochStakes(given, follower));
    } catch (ConfigException e) {
      follower.ifPresent(EpochFollower::close);
      throw new UserException(String.valueOf(e.getMessage()), e);
    } catch (InterruptedException e) {
      follower.ifPresent(EpochFollower::close);
      Thread.currentThread().interrupt();
      throw new UserException("interrupted while waiting for the cluster", e);
    }
  }

  /// The shred version, where no entrypoint has to be asked for it.
  private int shredVersion() throws UserException {
    if (shredVersion == UNKNOWN) {
      throw new UserException(
          "which cluster? Give --cluster NAME, --entrypoint HOST:PORT or --shred-version V");
    }
    if (shredVersion < 0 || shredVersion > 0xffff) {
      throw new UserException("--shred-version " + shredVersion + " is not between 0 and 65535");
    }
    if (shredVersion == 0 && joins()) {
      throw new UserException("--shred-version 0 cannot be used to join a cluster");
    }
    return shredVersion;
  }

  /// The identity that was given.
  Optional<Keypair> identity() throws UserException {
    return nodeOptions.given();
  }

  /// Whether there is a cluster to join by gossip.
  boolean joins() {
    return access.hasEntrypoints();
  }

  /// Whether there is a node to ask.
  boolean asksRpc() {
    return access.hasRpc();
  }

  /// A new client, which the caller closes. All clients share the rate limits.
  RpcClient rpcClient() throws UserException {
    if (!asksRpc()) {
      throw new UserException("which node is to be asked? Give --rpc URL");
    }
    return clients().open();
  }

  private RpcClients clients() throws UserException {
    if (clients == null) {
      clients = access.config().rpcClients(InstantSource.system());
    }
    return clients;
  }

  private Optional<Map<Pubkey, Long>> stakes() throws UserException {
    if (stakes == null) {
      return Optional.empty();
    }
    try {
      return Optional.of(StakesJson.parse(TextFile.read(stakes)));
    } catch (ConfigException | IllegalArgumentException | ArithmeticException e) {
      throw new UserException("--stakes " + stakes + ": " + e.getMessage(), e);
    }
  }
}
