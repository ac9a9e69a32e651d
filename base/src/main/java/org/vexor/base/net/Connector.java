package org.vexor.base.net;

import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.vexor.base.host.Ipv6Support;

/// Opens outbound TCP connections over the route that a [Router] selects. Thread-safe. The methods
/// may block, so an event loop must not call them.
public final class Connector {
  public static final int PROXY_AUTHENTICATION_REQUIRED = 407;
  public static final String PROXY_AUTHENTICATION_FAILED = "proxy authentication failed (HTTP 407)";

  /// Process-wide, so that no connection can bypass a required proxy.
  private static volatile Router installed = new JdkRouter();

  /// Uses the router of [#install], or else a [JdkRouter].
  public static final Connector SYSTEM = new Connector(Optional.empty());

  /// Never uses a proxy; for reachability probes.
  public static final Connector DIRECT = of(_ -> Optional.empty());

  private final Optional<Router> router;

  /// The address that last worked, for each of the configured names that have several.
  private final Map<String, InetAddress> reachable = new ConcurrentHashMap<>();

  private interface Sockets {
    Socket create() throws IOException;
  }

  private Connector(Optional<Router> router) {
    this.router = router;
  }

  /// A connector with its own router.
  public static Connector of(Router router) {
    return new Connector(Optional.of(router));
  }

  /// Sets the router of [#SYSTEM]. Call it before the first connection.
  public static void install(Router router) {
    installed = router;
  }

  public Router router() {
    return router.orElse(installed);
  }

  /// An established connection, which the caller closes.
  ///
  /// @param proxy the proxy that relays it
  public record Connection(Socket socket, Optional<HttpProxy> proxy) implements AutoCloseable {
    @Override
    public void close() throws IOException {
      socket.close();
    }
  }

  /// Selects the proxy for a client that opens its own connection, such as a Netty channel. May
  /// block.
  ///
  /// @throws IOException if the configured proxy is invalid
  public Optional<HttpProxy> route(Target target) throws IOException {
    try {
      return router().route(target);
    } catch (IllegalArgumentException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /// Connects to a target. The socket has no read timeout.
  ///
  /// @param timeout for the TCP handshake and the proxy's response together
  public Connection connect(Target target, Duration timeout) throws IOException {
    Optional<HttpProxy> route = route(target);
    return new Connection(
        connect(target, route, /* isTunnel= */ true, timeout, Socket::new), route);
  }

  /// Like [#connect], for a client with an event loop that has selected its [#route].
  ///
  /// @param isTunnel false to connect only to the proxy, which then forwards HTTP requests
  public SocketChannel openChannel(
      Target target, Optional<HttpProxy> route, boolean isTunnel, Duration timeout)
      throws IOException {
    return connect(target, route, isTunnel, timeout, () -> SocketChannel.open().socket())
        .getChannel();
  }

  private Socket connect(
      Target target, Optional<HttpProxy> route, boolean isTunnel, Duration timeout, Sockets sockets)
      throws IOException {
    long deadlineNs = System.nanoTime() + timeout.toNanos();
    if (route.isEmpty()) {
      return open(target, deadlineNs, sockets);
    }
    HttpProxy proxy = route.get();
    Socket socket;
    try {
      socket = open(new Target(proxy.host(), proxy.port(), Target.Kind.HTTP), deadlineNs, sockets);
    } catch (SocketTimeoutException e) {
      throw new SocketTimeoutException(proxy.describe(String.valueOf(e.getMessage())));
    } catch (IOException e) {
      throw new ConnectException(proxy.describe(String.valueOf(e.getMessage())));
    }
    try {
      if (isTunnel) {
        tunnel(socket, proxy, target, deadlineNs);
      }
      return socket;
    } catch (IOException e) {
      socket.close();
      throw e;
    }
  }

  /// Returns the addresses of a name, beginning with the one that last worked.
  private List<InetAddress> resolve(Target hop) throws UnknownHostException {
    try {
      InetAddress preferred = reachable.get(hop.authority());
      return Stream.of(InetAddress.getAllByName(hop.host()))
          .sorted(Comparator.comparing(address -> !address.equals(preferred)))
          .toList();
    } catch (UnknownHostException _) {
      throw new UnknownHostException("host name " + hop.host() + " does not resolve");
    }
  }

  /// Tries each address, with an equal share of the remaining time.
  private Socket open(Target hop, long deadlineNs, Sockets sockets) throws IOException {
    List<InetAddress> addresses = resolve(hop);
    for (int i = 0; ; i++) {
      Socket socket = sockets.create();
      try {
        socket.setTcpNoDelay(true);
        if (hop.source().isPresent()) {
          bind(socket, hop.source().get());
        }
        socket.connect(
            new InetSocketAddress(addresses.get(i), hop.port()),
            Math.ceilDiv(remainingMs(deadlineNs), addresses.size() - i));
        if (i > 0) {
          reachable.put(hop.authority(), addresses.get(i));
        }
        return socket;
      } catch (IOException e) {
        socket.close();
        if (i == addresses.size() - 1) {
          throw addresses.get(i) instanceof Inet6Address && !Ipv6Support.isAvailable()
              ? new SocketException(Ipv6Support.explanation())
              : e;
        }
      }
    }
  }

  private static void bind(Socket socket, InetAddress source) throws IOException {
    try {
      socket.bind(new InetSocketAddress(source, 0));
    } catch (IOException e) {
      throw new IOException("cannot bind " + source.getHostAddress() + ": " + e.getMessage(), e);
    }
  }

  private static void tunnel(Socket socket, HttpProxy proxy, Target target, long deadlineNs)
      throws IOException {
    var handshake = new ConnectHandshake(proxy, target);
    socket.getOutputStream().write(handshake.request());
    InputStream in =
        new DeadlineInputStream(socket, Duration.ofNanos(deadlineNs - System.nanoTime()));
    try {
      int next;
      do { // unbuffered, because the target's first bytes may follow the response
        next = in.read();
        if (next < 0) {
          throw proxy.failure("the connection closed before the response to CONNECT");
        }
      } while (!handshake.accept((byte) next));
    } catch (SocketTimeoutException _) {
      throw new SocketTimeoutException(proxy.describe("CONNECT " + target + " timed out"));
    }
    socket.setSoTimeout(0);
  }

  private static int remainingMs(long deadlineNs) throws SocketTimeoutException {
    long remainingMs = TimeUnit.NANOSECONDS.toMillis(deadlineNs - System.nanoTime());
    if (remainingMs <= 0) {
      throw new SocketTimeoutException("Connect timed out");
    }
    return (int) Math.min(remainingMs, Integer.MAX_VALUE);
  }

  /// Performs a TLS handshake, and verifies the certificate chain and the host name (RFC 9525).
  ///
  /// @param socket closed with the result, or if the handshake fails
  /// @param timeout for each read of the handshake
  public static SSLSocket startTls(
      Socket socket, Target target, SSLContext context, Duration timeout) throws IOException {
    try {
      var tls =
          (SSLSocket)
              context.getSocketFactory().createSocket(socket, target.host(), target.port(), true);
      SSLParameters parameters = tls.getSSLParameters();
      parameters.setEndpointIdentificationAlgorithm("HTTPS");
      tls.setSSLParameters(parameters);
      tls.setSoTimeout(Math.toIntExact(timeout.toMillis()));
      tls.startHandshake();
      tls.setSoTimeout(0);
      return tls;
    } catch (IOException e) {
      socket.close();
      throw e;
    }
  }
}
