package org.vexor.node.cli.send;

import java.io.PrintWriter;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import org.vexor.base.net.Connector;
import org.vexor.base.net.Target;
import org.vexor.node.cli.options.ClusterOption;
import org.vexor.node.cli.options.RpcUrls;
import org.vexor.packet.Endpoint;
import org.vexor.runtime.cluster.ClusterConfig;
import org.vexor.runtime.status.ConfigException;
import org.vexor.solana.rpc.RpcClient;
import org.vexor.solana.rpc.RpcClients;
import org.vexor.solana.rpc.RpcUrl;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The options that select the RPC nodes of the commands that send transactions or votes.
final class RpcOptions {
  private static final Duration RPC_TIMEOUT = Duration.ofSeconds(5);

  @Mixin private final ClusterOption cluster = new ClusterOption();

  @Option(
      names = {"--rpc", "-u", "--url"},
      paramLabel = "URL",
      description =
          "RPC node for the leader schedule and transaction status: a URL, mainnet, testnet, devnet or localhost. Repeat it for failover")
  private List<String> rpcUrls = List.of();

  @Option(
      names = "--ws",
      paramLabel = "URL",
      description =
          "WebSocket URL of an RPC node, for slot notifications" + RpcUrls.WEB_SOCKET_HELP)
  private List<String> webSocketUrls = List.of();

  /// Whether an RPC node is configured.
  boolean isSet() {
    return cluster.isSet() || !rpcUrls.isEmpty();
  }

  /// Returns the entrypoints of `--cluster`; none if that option is not set.
  List<String> clusterEntrypoints() throws ConfigException {
    return cluster.entrypoints(List.of(), rpcUrls);
  }

  /// If the Solana CLI configuration has an RPC URL, uses that URL and prints it. The
  /// configuration's WebSocket URL is then used too, unless `--ws` is set.
  void apply(SolanaConfig config, PrintWriter messages) throws ConfigException {
    if (config.rpcUrl().isPresent()) {
      rpcUrls = List.of(config.rpcUrl().get());
      webSocketUrls =
          webSocketUrls.isEmpty() ? config.webSocketUrl().stream().toList() : webSocketUrls;
      messages.println(
          "using the RPC URL from the Solana CLI configuration "
              + config.file()
              + ": "
              + redactedUrl());
      messages.flush();
    }
  }

  /// Returns the first RPC URL for display, without secrets such as API keys.
  private String redactedUrl() {
    try {
      return primaryUrl().toString();
    } catch (ConfigException e) {
      return "an invalid URL";
    }
  }

  private ClusterConfig config() throws ConfigException {
    if (!isSet()) {
      throw new ConfigException(
          "no RPC node for blockhashes and transaction status: set --rpc URL or --cluster NAME");
    }
    return cluster.withRpc(rpcUrls);
  }

  RpcUrl primaryUrl() throws ConfigException {
    return config().rpc().getFirst();
  }

  /// Creates a client, which the caller must close. With `--cluster`, it uses only RPC nodes that
  /// report that cluster's genesis hash.
  RpcClient createClient() throws ConfigException {
    cluster.pinLocalnet(rpcUrls);
    ClusterConfig config = config();
    List<RpcUrl> urls = RpcUrls.withWebSockets(config.rpc(), webSocketUrls);
    return new RpcClients(urls, RPC_TIMEOUT, config.genesis(), InstantSource.system()).open();
  }

  /// Returns the wildcard address to send from. A remote RPC node suggests the cluster's IP
  /// version.
  Endpoint localAddress() throws ConfigException {
    try {
      InetAddress rpcAddress = Connector.SYSTEM.router().resolve(Target.of(primaryUrl().uri()));
      return (rpcAddress.isLoopbackAddress() ? Endpoint.loopback(0) : Endpoint.of(rpcAddress, 0))
          .anyLocal();
    } catch (UnknownHostException _) {
      // The name may be resolvable only by a proxy, so assume IPv4. If it cannot be
      // resolved at all, the first RPC request reports the failure.
      return Endpoint.loopback(0).anyLocal();
    }
  }
}
