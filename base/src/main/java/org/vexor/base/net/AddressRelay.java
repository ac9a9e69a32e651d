package org.vexor.base.net;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.Semaphore;

/// A loopback HTTP proxy that relays every connection to one fixed server. It lets the JDK's HTTP
/// client use an address other than the first of a name. TLS stays end to end, so the client still
/// verifies the name. Requests without TLS pass unchanged, in the absolute form that every server
/// must accept (RFC 9112 §3.2.2). Thread-safe.
final class AddressRelay implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(AddressRelay.class.getName());
  private static final int MAX_CONNECTIONS = 1_024;
  private static final int MAX_CONNECT_BYTES = 16_384;
  private static final String CONNECT = "CONNECT ";
  private static final String ESTABLISHED = "HTTP/1.1 200 OK\r\n\r\n";
  private static final int CRLF_CRLF = 0x0d0a0d0a;

  /// Connects to the relay's server.
  interface Dialer {
    Socket connect() throws IOException;
  }

  private final ServerSocket listener;
  private final Dialer dialer;
  private final boolean isServerAProxy;
  private final Duration timeout;
  private final Semaphore permits = new Semaphore(MAX_CONNECTIONS);
  private volatile boolean hasFailed;

  private AddressRelay(Dialer dialer, boolean isServerAProxy, Duration timeout) throws IOException {
    this.dialer = dialer;
    this.isServerAProxy = isServerAProxy;
    this.timeout = timeout;
    listener = new ServerSocket(0, MAX_CONNECTIONS, InetAddress.getLoopbackAddress());
  }

  /// Starts listening.
  ///
  /// @param isServerAProxy whether CONNECT is passed to the server instead of being answered here
  /// @param timeout for reading a CONNECT request
  static AddressRelay start(Dialer dialer, boolean isServerAProxy, Duration timeout)
      throws IOException {
    var relay = new AddressRelay(dialer, isServerAProxy, timeout);
    var _ = Thread.startVirtualThread(relay::acceptAll);
    return relay;
  }

  InetSocketAddress address() {
    return new InetSocketAddress(listener.getInetAddress(), listener.getLocalPort());
  }

  /// Whether the relay has stopped listening, or has failed to connect to its server.
  boolean hasFailed() {
    return hasFailed;
  }

  private void acceptAll() {
    try (listener) {
      while (true) {
        Socket client = listener.accept();
        if (permits.tryAcquire()) {
          var _ = Thread.startVirtualThread(() -> serve(client));
        } else {
          client.close(); // fails the client's request
        }
      }
    } catch (IOException e) {
      hasFailed = true;
      LOG.log(System.Logger.Level.DEBUG, "the relay stopped listening", e);
    }
  }

  private void serve(Socket client) {
    try (client;
        Socket server = connect()) {
      client.setTcpNoDelay(true);
      var requests = new BufferedInputStream(client.getInputStream());
      if (!isServerAProxy
          && skipConnectRequest(new DeadlineInputStream(client, requests, timeout))) {
        client.getOutputStream().write(ESTABLISHED.getBytes(StandardCharsets.US_ASCII));
      }
      client.setSoTimeout(0);
      LoopbackRelay.relay(client, requests, server);
    } catch (IOException e) {
      LOG.log(System.Logger.Level.DEBUG, "the relayed connection failed", e);
    } finally {
      permits.release();
    }
  }

  private Socket connect() throws IOException {
    try {
      return dialer.connect();
    } catch (IOException e) {
      hasFailed = true;
      throw e;
    }
  }

  /// Consumes a CONNECT request, whose target is ignored. Consumes nothing of any other request.
  private static boolean skipConnectRequest(InputStream in) throws IOException {
    in.mark(CONNECT.length());
    if (!CONNECT.equals(new String(in.readNBytes(CONNECT.length()), StandardCharsets.US_ASCII))) {
      in.reset();
      return false;
    }
    for (int count = 0, lastFour = 0; lastFour != CRLF_CRLF; count++) {
      int next = in.read();
      if (next < 0 || count == MAX_CONNECT_BYTES) {
        throw new EOFException("incomplete CONNECT request");
      }
      lastFour = lastFour << Byte.SIZE | next;
    }
    return true;
  }

  /// Stops listening. Established connections continue until either side closes them.
  @Override
  public void close() {
    try {
      listener.close();
    } catch (IOException e) {
      LOG.log(System.Logger.Level.DEBUG, "cannot close the relay's listener", e);
    }
  }
}
