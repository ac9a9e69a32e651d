package org.vexor.node.cli.run;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.vexor.node.cli.options.ClusterOption;
import org.vexor.node.cli.options.GossipNodeOptions;
import org.vexor.node.cli.options.RpcUrls;
import org.vexor.runtime.cluster.ClusterConfig;
import org.vexor.runtime.status.ConfigException;
import org.vexor.solana.Hash;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The options that select a cluster, shared by `vexor run` and `vexor doctor`.
public final class ClusterAccessOptions {
  @Mixin private final ClusterOption cluster = new ClusterOption();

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
      description =
          "Use only RPC nodes that report this genesis hash, in base58 (default: that of --cluster)")
  private @Nullable String expectedGenesisHash;

  /// Whether gossip entrypoints are set, by `--entrypoint` or `--cluster`.
  public boolean hasEntrypoints() {
    return cluster.isSet() || !entrypoints.isEmpty();
  }

  /// Whether an RPC node is set, by `--rpc` or `--cluster`.
  public boolean hasRpc() {
    return cluster.isSet() || !rpcUrls.isEmpty();
  }

  /// Queries the genesis hash and the entrypoint of `--cluster localnet`. To join a cluster, call
  /// this before [#config].
  ///
  /// @param maxWait how long to wait for a localnet that is still starting
  /// @param onWait receives one message if the wait begins
  void discoverLocalnet(Duration maxWait, Consumer<String> onWait) throws ConfigException {
    cluster.pinLocalnet(rpcUrls, maxWait, onWait);
    entrypoints = cluster.entrypoints(entrypoints, rpcUrls);
  }

  /// Returns the cluster configuration, with the defaults of `--cluster` applied.
  public ClusterConfig config() throws ConfigException {
    var config =
        new ClusterConfig(
            GossipNodeOptions.parseEntrypoints(entrypoints),
            RpcUrls.parse(rpcUrls),
            parseGenesisHash(),
            gossipBindAddress == null
                ? Optional.empty()
                : Optional.of(GossipNodeOptions.endpoint("--gossip-bind", gossipBindAddress)));
    return cluster.withDefaults(config);
  }

  private Optional<Hash> parseGenesisHash() throws ConfigException {
    if (expectedGenesisHash != null && !hasRpc()) {
      throw new ConfigException("--expected-genesis-hash needs --rpc URL, which reports the hash");
    }
    return ConfigException.parse(
        "--expected-genesis-hash",
        () -> Optional.ofNullable(expectedGenesisHash).map(Hash::fromBase58));
  }

  /// Returns the value of `--cluster`, or an empty string.
  String clusterName() {
    return cluster.name();
  }
}
