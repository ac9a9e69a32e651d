package org.vexor.node.cli.localnet;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.Optional;
import org.vexor.localnet.Localnet;
import org.vexor.node.cli.common.UserException;
import org.vexor.node.localnet.LocalnetRpc;
import org.vexor.node.localnet.LocalnetSubscriptions;
import org.vexor.serve.dashboard.MonitoringSources;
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
      throws UserException {
    if (port == 0) {
      return new OptionalRpcServer(Optional.empty());
    }
    if (port < 1 || port > RpcServer.MAX_PORT) {
      throw new UserException(
          "--rpc-port " + port + " is out of range: must be 1 to 65534, or 0 to disable JSON-RPC");
    }
    try {
      return new OptionalRpcServer(
          Optional.of(
              RpcServer.start(
                  new LocalnetRpc(localnet),
                  new LocalnetSubscriptions(localnet),
                  new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
                  monitoring.site())));
    } catch (IOException e) {
      throw new UserException(String.valueOf(e.getMessage()), e);
    }
  }

  /// Finds two consecutive free TCP ports on loopback, one for HTTP and one for WebSocket. It tries
  /// [#MAX_PAIRS_TO_TRY] pairs, starting at `firstPort`.
  ///
  /// @return the lower port of the first free pair, or 0 (which disables JSON-RPC) if there is none
  static int findFreePair(int firstPort) {
    for (int port = firstPort; port < firstPort + 2 * MAX_PAIRS_TO_TRY; port += 2) {
      if (isFree(port) && isFree(port + 1)) {
        return port;
      }
    }
    return 0;
  }

  private static boolean isFree(int port) {
    try (ServerSocket probe = new ServerSocket()) {
      probe.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
      return true;
    } catch (IOException e) {
      return false;
    }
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
