package org.vexor.node.cli.localnet;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import org.vexor.localnet.Localnet;
import org.vexor.node.localnet.LocalnetRpc;
import org.vexor.node.localnet.LocalnetSubscriptions;
import org.vexor.runtime.status.ConfigException;
import org.vexor.serve.dashboard.MonitoringSources;
import org.vexor.serve.http.HttpSite;
import org.vexor.serve.rpc.RpcServer;

/// The JSON-RPC server of a localnet, or a placeholder that does nothing if JSON-RPC is disabled.
final class OptionalRpcServer implements AutoCloseable {
  private static final int MAX_PAIRS_TO_TRY = 20;

  private final Optional<RpcServer> server;

  private OptionalRpcServer(Optional<RpcServer> server) {
    this.server = server;
  }

  /// Starts the server on loopback.
  ///
  /// @param port the TCP port for HTTP, or 0 to start no server. The server also binds the next
  ///   higher port, for WebSocket, so the maximum is 65534.
  /// @param monitoring provides the dashboard, which is served on the same port
  static OptionalRpcServer open(int port, Localnet localnet, MonitoringSources monitoring)
      throws ConfigException {
    if (port == 0) {
      return new OptionalRpcServer(Optional.empty());
    }
    if (port < 1 || port > RpcServer.MAX_PORT) {
      throw new ConfigException(
          "--rpc-port " + port + " is out of range: must be 1 to 65534, or 0 to disable JSON-RPC");
    }
    try {
      return bind(port, localnet, monitoring);
    } catch (IOException e) {
      throw new ConfigException(String.valueOf(e.getMessage()), e);
    }
  }

  /// Starts the server on the first pair of consecutive ports that it can bind, beginning at
  /// `firstPort`. JSON-RPC is disabled if [#MAX_PAIRS_TO_TRY] pairs fail.
  static OptionalRpcServer openOnFreePair(
      int firstPort, Localnet localnet, MonitoringSources monitoring) throws ConfigException {
    for (int port = firstPort; port < firstPort + 2 * MAX_PAIRS_TO_TRY; port += 2) {
      try {
        return bind(port, localnet, monitoring);
      } catch (IOException _) {
        // Try the next pair.
      }
    }
    return new OptionalRpcServer(Optional.empty());
  }

  private static OptionalRpcServer bind(int port, Localnet localnet, MonitoringSources monitoring)
      throws IOException, ConfigException {
    HttpSite site;
    try {
      site = monitoring.site();
    } catch (IOException e) {
      throw new ConfigException(String.valueOf(e.getMessage()), e);
    }
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    return new OptionalRpcServer(
        Optional.of(
            RpcServer.start(
                new LocalnetRpc(localnet), new LocalnetSubscriptions(localnet), address, site)));
  }

  /// Returns the HTTP address of the server, or empty if JSON-RPC is disabled.
  Optional<InetSocketAddress> address() {
    return server.map(RpcServer::address);
  }

  @Override
  public void close() {
    server.ifPresent(RpcServer::close);
  }
}
