package org.vexor.node.cli.run;

import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.vexor.node.cli.files.InputFile;
import org.vexor.node.cli.options.LeaderListOptions;
import org.vexor.node.cli.send.TransactionFiles;
import org.vexor.node.cli.startup.ListenAddress;
import org.vexor.runtime.SendingService;
import org.vexor.runtime.status.ConfigException;
import org.vexor.serve.rpc.RpcServer;
import org.vexor.serve.rpc.proxy.RpcProxyService;
import org.vexor.serve.version.BuildInfo;
import org.vexor.tpu.history.HistoryListener;
import org.vexor.tpu.leader.LeaderList;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The `--rpc-bind` option, which enables the node's JSON-RPC proxy. The proxy is a front end for
/// the RPC nodes given with `--rpc`.
final class RpcProxyOptions {
  @Option(
      names = {"--rpc-bind", "--rpc-port"},
      paramLabel = "[ADDR:]PORT",
      description =
          "TCP address on which to serve a JSON-RPC proxy that sends transactions to the"
              + " leaders; its WebSocket API is on PORT + 1. Requires --entrypoint and --rpc"
              + " (default ADDR: 127.0.0.1)")
  private @Nullable String bindAddress;

  @Option(
      names = "--tpu-identity",
      paramLabel = "KEYPAIR",
      converter = InputFile.class,
      description =
          "Keypair file of a staked identity, used only for the RPC proxy's connections to leaders and reloaded when it changes (default: --identity)")
  private @Nullable Path tpuIdentityFile;

  @Mixin private final LeaderListOptions leaderListOptions = new LeaderListOptions();

  /// Validates the options and opens the leader list, if one is set. The caller closes it.
  Optional<LeaderList> openLeaderList(ClusterOptions cluster, PrintWriter messages)
      throws ConfigException {
    validate(cluster);
    return leaderListOptions.open(messages);
  }

  /// Creates the RPC proxy service, or returns empty if `--rpc-bind` is not set.
  ///
  /// @param routes supplies the routes over which transactions are sent: direct, or through a
  ///   MASQUE proxy
  Optional<RpcProxyService> service(
      ClusterOptions cluster,
      SendingService.Routes routes,
      Optional<LeaderList> leaderList,
      HistoryListener listener)
      throws ConfigException {
    if (bindAddress == null) {
      return Optional.empty();
    }
    validate(cluster);
    return Optional.of(
        new RpcProxyService(
            ListenAddress.socketAddress("--rpc-bind", bindAddress),
            BuildInfo.CURRENT.version(),
            routes,
            leaderList,
            Optional.ofNullable(tpuIdentityFile),
            listener));
  }

  /// Checks that `--rpc-bind`, if it is set, is a valid address and is accompanied by entrypoints
  /// and an RPC node.
  void validate(ClusterOptions cluster) throws ConfigException {
    if (bindAddress == null) {
      if (leaderListOptions.isSet() || tpuIdentityFile != null) {
        throw new ConfigException(
            (tpuIdentityFile == null
                    ? "--leader-allowlist and --leader-denylist need"
                    : "--tpu-identity needs")
                + " --rpc-bind PORT, without which the node sends no transactions");
      }
      return;
    }
    if (tpuIdentityFile != null && Files.isRegularFile(tpuIdentityFile)) {
      var _ = TransactionFiles.keypair("--tpu-identity", tpuIdentityFile);
    }
    if (!cluster.hasEntrypoints()) {
      throw new ConfigException(
          "--rpc-bind needs --entrypoint HOST:PORT to find the leaders through gossip");
    }
    if (!cluster.hasRpc()) {
      throw new ConfigException("--rpc-bind needs --rpc URL to fetch blockhashes");
    }
    if (ListenAddress.socketAddress("--rpc-bind", bindAddress).getPort() > RpcServer.MAX_PORT) {
      throw new ConfigException(
          "--rpc-bind %s: the WebSocket API needs the next port; use a port up to %d"
              .formatted(bindAddress, RpcServer.MAX_PORT));
    }
  }
}
