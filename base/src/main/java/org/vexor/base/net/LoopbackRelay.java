package org.vexor.base.net;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;

/// Offers one established connection on a loopback port, for a client library that insists on
/// opening its own socket. The relay ends when either side closes. Thread-safe.
public final class LoopbackRelay implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(LoopbackRelay.class.getName());

  private final ServerSocket listener;

  private LoopbackRelay(ServerSocket listener) {
    this.listener = listener;
  }

  /// Connects to the target, and starts listening.
  public static LoopbackRelay open(Connector connector, Target target, Duration timeout)
      throws IOException {
    var relay = new LoopbackRelay(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
    try {
      Socket remote = connector.connect(target, timeout).socket();
      var _ = Thread.startVirtualThread(() -> relay.accept(remote));
      return relay;
    } catch (IOException e) {
      relay.close();
      throw e;
    }
  }

  /// The `HOST:PORT` to connect to.
  public String authority() {
    String host = listener.getInetAddress().getHostAddress();
    return new Target(host, listener.getLocalPort(), Target.Kind.STREAM).authority();
  }

  private void accept(Socket remote) {
    try (remote;
        Socket local = listener.accept()) {
      listener.close();
      local.setTcpNoDelay(true);
      InputStream localInput = local.getInputStream();
      var _ = Thread.startVirtualThread(() -> copy(localInput, remote));
      copy(remote.getInputStream(), local);
    } catch (IOException e) {
      LOG.log(System.Logger.Level.DEBUG, "the relay has no client", e);
    }
  }

  private static void copy(InputStream from, Socket to) {
    try (to) {
      from.transferTo(to.getOutputStream());
    } catch (IOException e) {
      LOG.log(System.Logger.Level.DEBUG, "the relayed connection ended", e);
    }
  }

  /// Stops listening. A connection that was accepted continues.
  @Override
  public void close() throws IOException {
    listener.close();
  }
}
