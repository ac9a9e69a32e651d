package org.vexor.node.cli;

import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.vexor.serve.front.RpcProxyService;
import picocli.CommandLine.Option;

/// Where a node answers JSON-RPC, if at all.
final class FrontOptions {
  @Option(
      names = {"--rpc-bind", "--rpc-port"},
      paramLabel = "[ADDR:]PORT",
      description =
          "answer JSON-RPC there, and its WebSocket subscriptions on the next port: sends"
              + " transactions to the leaders and tells what became of them, and asks --rpc all that"
              + " it cannot know; without ADDR to this host only; needs --entrypoint and --rpc"
              + " (default: none)")
  private @Nullable String bind;

  /// The RPC proxy, if it is configured.
  Optional<RpcProxyService> service(ClusterOptions cluster, RpcProxyService.Routes routes)
      throws UserException {
    if (bind == null) {
      return Optional.empty();
    }
    validate(cluster);
    try {
      return Optional.of(
          new RpcProxyService(MetricsOption.address(bind), BuildVersion.version(), routes));
    } catch (IOException | IllegalArgumentException e) {
      throw new UserException("--rpc-bind: " + e.getMessage(), e);
    }
  }

  void validate(ClusterOptions cluster) throws UserException {
    if (bind == null) {
      return;
    }
    if (!cluster.joins()) {
      throw new UserException(
          "--rpc-bind needs --entrypoint HOST:PORT: leaders are found by gossip");
    }
    if (!cluster.asksRpc()) {
      throw new UserException("--rpc-bind needs --rpc URL: blockhashes come from there");
    }
    var _ = MetricsOption.address("--rpc-bind", bind);
  }
}
