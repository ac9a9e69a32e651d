package org.vexor.node.cli.run;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.vexor.node.cli.common.BackendOptions;
import org.vexor.node.cli.common.GossipNodeOptions;
import org.vexor.node.cli.common.RpcUrls;
import org.vexor.node.cli.common.UserException;
import org.vexor.runtime.cluster.ClusterConfig;
import org.vexor.runtime.cluster.PublicCluster;
import org.vexor.solana.Hash;
import picocli.CommandLine.Option;

/// The options that select a cluster, shared by `vexor run` and `vexor doctor`.
public final class ClusterAccessOptions {
  @Option(
      names = "--cluster",
      paramLabel = "NAME",
      description =
          "Public cluster: mainnet (or mainnet-beta), testnet or devnet. Sets the defaults of --entrypoint,"
              + " --rpc and --expected-genesis-hash")
  private @Nullable String publicClusterName;

  @Option(
      names = "--entrypoint",
      paramLabel = "HOST:PORT",
      description = "Gossip entrypoint of the cluster to join; repeatable")
  private List<String> entrypoints = List.of();

  @Option(
      names = "--gossip-bind",
      paramLabel = "ADDR:PORT",
      description =
          "UDP address for gossip (default: a port of --dynamic-port-range if set, or else port "
              + ClusterConfig.DEFAULT_GOSSIP_PORT
              + " on the IP address of --tvu-bind, or any free port if --tvu-bind is on loopback or has port 0)")
  private @Nullable String gossipBindAddress;

  @Option(
      names = {"--rpc", "-u", "--url"},
      paramLabel = "URL",
      description =
          "RPC node for leader schedules, stakes and validator sets: a URL, or mainnet, testnet, devnet or localhost. Repeat the option for failover")
  private List<String> rpcUrls = List.of();

  @Option(
      names = "--expected-genesis-hash",
      paramLabel = "HASH",
      description = "Use only RPC nodes that report this genesis hash (base58)")
  private @Nullable String expectedGenesisHash;

  /// Whether gossip entrypoints are set, by `--entrypoint` or `--cluster`.
  public boolean hasEntrypoints() {
    return publicClusterName != null || !entrypoints.isEmpty();
  }

  /// Whether an RPC node is set, by `--rpc` or `--cluster`.
  public boolean hasRpc() {
    return publicClusterName != null || !rpcUrls.isEmpty();
  }

  /// Whether any of these options is set.
  public boolean isGiven() {
    return hasEntrypoints() || hasRpc() || expectedGenesisHash != null || gossipBindAddress != null;
  }

  /// Returns the cluster configuration, with the defaults of `--cluster` applied.
  public ClusterConfig config() throws UserException {
    var config =
        new ClusterConfig(
            GossipNodeOptions.parseEntrypoints(entrypoints),
            RpcUrls.parse(rpcUrls),
            parseGenesisHash(),
            gossipBindAddress == null
                ? Optional.empty()
                : Optional.of(GossipNodeOptions.endpoint("--gossip-bind", gossipBindAddress)));
    return publicClusterName == null
        ? config
        : config.withDefaults(
            BackendOptions.parseChoice(
                "--cluster",
                publicClusterName.replaceFirst(
                    "(?i)^mainnet$", PublicCluster.MAINNET_BETA.moniker()),
                PublicCluster.values(),
                PublicCluster::moniker));
  }

  private Optional<Hash> parseGenesisHash() throws UserException {
    if (expectedGenesisHash != null && !hasRpc()) {
      throw new UserException("--expected-genesis-hash needs --rpc URL, which reports the hash");
    }
    try {
      return Optional.ofNullable(expectedGenesisHash).map(Hash::fromBase58);
    } catch (IllegalArgumentException e) {
      throw new UserException("--expected-genesis-hash: " + e.getMessage(), e);
    }
  }

  /// Returns the value of `--cluster`, or an empty string.
  String clusterName() {
    return publicClusterName == null ? "" : publicClusterName;
  }
}
