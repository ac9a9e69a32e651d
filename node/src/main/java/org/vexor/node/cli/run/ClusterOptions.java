package org.vexor.node.cli.run;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.vexor.node.cli.options.GossipNodeOptions;
import org.vexor.node.cli.options.RpcUrls;
import org.vexor.runtime.NodeConfig;
import org.vexor.runtime.cluster.ClusterConfig;
import org.vexor.runtime.status.ConfigException;
import org.vexor.solana.Pubkey;
import org.vexor.solana.cluster.StakesReader;
import org.vexor.solana.crypto.Keypair;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The options that select the cluster that a node joins, its stake distribution, and the node's
/// identity.
final class ClusterOptions {

  /// The value of `--shred-version` when the option is not given.
  private static final int UNKNOWN_SHRED_VERSION = -1;

  @Option(
      names = {"--shred-version", "--expected-shred-version"},
      paramLabel = "VERSION",
      defaultValue = "-1",
      description =
          "Expected shred version, 0 to 65535; shreds with another version are dropped"
              + " (default: the version that the entrypoints report)")
  private int shredVersion = UNKNOWN_SHRED_VERSION;

  @Mixin private ClusterAccessOptions accessOptions = new ClusterAccessOptions();

  @Option(
      names = "--ws",
      paramLabel = "URL",
      description =
          "WebSocket URL of an RPC node, for the subscriptions of --rpc-bind"
              + RpcUrls.WEB_SOCKET_HELP)
  private List<String> webSocketUrls = List.of();

  @Option(
      names = "--stakes",
      paramLabel = "FILE",
      description =
          "Stakes file: JSON from getVoteAccounts or 'solana validators --output json', a JSON object that maps identities to lamports, or"
              + " 'IDENTITY LAMPORTS' lines (default: fetched from --rpc)")
  private @Nullable Path stakesFile;

  @Mixin private GossipNodeOptions nodeOptions = new GossipNodeOptions();

  void configure(NodeConfig.Builder node) throws ConfigException {
    node.identity(nodeOptions.keypair());
    nodeOptions.contactFile().ifPresent(node::contacts);
    shredVersion().ifPresent(node::shredVersion);
  }

  /// Returns the keypair in the `--identity` file, if that option is set.
  Optional<Keypair> identity() throws ConfigException {
    return nodeOptions.configuredKeypair();
  }

  /// See [ClusterAccessOptions#discoverLocalnet].
  void discoverLocalnet(Duration maxWait, Consumer<String> onWait) throws ConfigException {
    accessOptions.discoverLocalnet(maxWait, onWait);
  }

  /// Returns the value of `--shred-version`, if it is set.
  OptionalInt shredVersion() {
    return shredVersion == UNKNOWN_SHRED_VERSION
        ? OptionalInt.empty()
        : OptionalInt.of(shredVersion);
  }

  /// Whether gossip entrypoints are configured.
  boolean hasEntrypoints() {
    return accessOptions.hasEntrypoints();
  }

  /// Whether an RPC node is configured.
  boolean hasRpc() {
    return accessOptions.hasRpc();
  }

  /// Reads the `--stakes` file, if that option is set.
  Optional<Map<Pubkey, Long>> readStakes() throws ConfigException {
    if (stakesFile == null) {
      return Optional.empty();
    }
    try {
      Map<Pubkey, Long> parsed = StakesReader.read(stakesFile);
      if (parsed.isEmpty()) {
        System.getLogger("org.vexor.stakes")
            .log(
                System.Logger.Level.WARNING,
                "--stakes " + stakesFile + " is empty: every node is treated as unstaked");
      }
      return Optional.of(parsed);
    } catch (IOException | IllegalArgumentException | ArithmeticException e) {
      throw new ConfigException("--stakes " + stakesFile + ": " + e.getMessage(), e);
    }
  }

  /// The name given with `--cluster`, or an empty string.
  String clusterName() {
    return accessOptions.clusterName();
  }

  /// Returns how to reach the cluster: its entrypoints, RPC nodes and genesis hash, and the local
  /// gossip address.
  ClusterConfig clusterConfig() throws ConfigException {
    ClusterConfig config = accessOptions.config();
    return new ClusterConfig(
        config.entrypoints(),
        RpcUrls.withWebSockets(config.rpc(), webSocketUrls),
        config.genesis(),
        config.gossipBind());
  }
}
