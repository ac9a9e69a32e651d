package org.vexor.base.net;

import java.io.IOException;
import java.io.InputStream;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.WebSocket;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.vexor.base.host.Ipv6Support;

/// Opens outbound TCP connections over the route that a [Router] selects. Thread-safe. Selecting a
/// route may block, so only [#webSocket] may be called on an event loop.
public final class Connector {
  public static final int PROXY_AUTHENTICATION_REQUIRED = 407;
  public static final String PROXY_AUTHENTICATION_FAILED = "proxy authentication failed (HTTP 407)";

  private static final String PROXY_AUTHORIZATION = "Proxy-Authorization";

  /// By default, the JDK does not send Basic credentials with CONNECT.
  private static final String DISABLED_SCHEMES = "jdk.http.auth.tunneling.disabledSchemes";

  /// Process-wide, so that no connection can bypass a required proxy.
  private static volatile Router installed = new JdkRouter();

  /// Uses the router of [#install], or else a [JdkRouter].
  public static final Connector SYSTEM = new Connector(Optional.empty());

  /// Never uses a proxy; for reachability probes.
  public static final Connector DIRECT = of(_ -> Optional.empty());

  private final Optional<Router> router;

  private Connector(Optional<Router> router) {
    this.router = router;
  }

  /// A connector with its own router.
  public static Connector of(Router router) {
    return new Connector(Optional.of(router));
  }

  /// Sets the router of [#SYSTEM]. Call it before the first HTTP client is created.
  public static void install(Router router) {
    if (System.getProperty(DISABLED_SCHEMES) == null) {
      System.setProperty(DISABLED_SCHEMES, "");
    }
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
    long deadlineNs = System.nanoTime() + timeout.toNanos();
    if (route.isEmpty()) {
      return new Connection(
          open(resolve(target.host()), target.port(), target.source(), deadlineNs), route);
    }
    HttpProxy proxy = route.get();
    Socket socket;
    try {
      socket = open(resolve(proxy.host()), proxy.port(), deadlineNs);
    } catch (IOException e) {
      throw proxy.failure(String.valueOf(e.getMessage()));
    }
    try {
      tunnel(socket, proxy, target, deadlineNs);
      return new Connection(socket, route);
    } catch (IOException e) {
      socket.close();
      throw e;
    }
  }

  static List<InetAddress> resolve(String host) throws UnknownHostException {
    try {
      return List.of(InetAddress.getAllByName(host));
    } catch (UnknownHostException _) {
      throw new UnknownHostException("host name " + host + " does not resolve");
    }
  }

  static Socket open(List<InetAddress> addresses, int port, long deadlineNs) throws IOException {
    return open(addresses, port, Optional.empty(), deadlineNs);
  }

  /// Tries each address, with an equal share of the remaining time.
  private static Socket open(
      List<InetAddress> addresses, int port, Optional<InetAddress> source, long deadlineNs)
      throws IOException {
    for (int i = 0; ; i++) {
      var socket = new Socket();
      try {
        socket.setTcpNoDelay(true);
        if (source.isPresent()) {
          bind(socket, source.get());
        }
        socket.connect(
            new InetSocketAddress(addresses.get(i), port),
            Math.ceilDiv(remainingMs(deadlineNs), addresses.size() - i));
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
      throw proxy.failure("CONNECT " + target + " timed out");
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

  /// A new HTTP/1.1 client, for requests from [#request] and for [#webSocket]. Like [#connect], it
  /// tries each address of a name.
  ///
  /// @param usesTls false saves loading the trust store, which takes longer than the first requests
  public HttpClient httpClient(boolean usesTls, Duration connectTimeout) {
    return httpClient(HttpClient.newBuilder(), usesTls, connectTimeout);
  }

  /// Like [#httpClient(boolean, Duration)], but the client does all its work on one thread, which
  /// saves waking others. Its body subscribers must not block, so it is not for WebSockets.
  public HttpClient singleThreadedHttpClient(boolean usesTls, Duration connectTimeout) {
    return httpClient(HttpClient.newBuilder().executor(Runnable::run), usesTls, connectTimeout);
  }

  private HttpClient httpClient(
      HttpClient.Builder builder, boolean usesTls, Duration connectTimeout) {
    builder.connectTimeout(connectTimeout);
    if (!usesTls) {
      try {
        SSLContext withoutTrust = SSLContext.getInstance("TLS");
        withoutTrust.init(new KeyManager[0], new TrustManager[0], null);
        builder.sslContext(withoutTrust);
      } catch (GeneralSecurityException e) {
        throw new IllegalStateException("TLS is not available in this JDK", e);
      }
    }
    return new RoutedHttpClient(builder, new AddressSelector(this, connectTimeout));
  }

  /// Creates a request builder with the proxy's credentials, which the JDK sends only to a proxy.
  /// An `Authenticator` is not used, because it would turn each 401 from the server into an
  /// exception without the body.
  ///
  /// @throws IllegalArgumentException if the configured proxy is invalid
  public HttpRequest.Builder request(URI url) {
    HttpRequest.Builder request = HttpRequest.newBuilder(url);
    proxyAuthorization(url).ifPresent(value -> request.header(PROXY_AUTHORIZATION, value));
    return request;
  }

  /// Opens a WebSocket without blocking. Cancelling the result aborts it.
  ///
  /// @param authorization the `Authorization` header for the server
  public CompletableFuture<WebSocket> webSocket(
      HttpClient http,
      URI url,
      Duration timeout,
      Optional<String> authorization,
      WebSocket.Listener listener) {
    var opened = new CompletableFuture<WebSocket>();
    var _ =
        Thread.startVirtualThread(
            () -> {
              try {
                WebSocket.Builder builder = http.newWebSocketBuilder().connectTimeout(timeout);
                authorization.ifPresent(value -> builder.header("Authorization", value));
                proxyAuthorization(url)
                    .ifPresent(value -> builder.header(PROXY_AUTHORIZATION, value));
                AddressSelector.Exchange<WebSocket> handshake =
                    () -> await(builder.buildAsync(url, listener));
                WebSocket socket =
                    http instanceof RoutedHttpClient routed
                        ? routed.selector().run(url, handshake)
                        : handshake.run();
                if (!opened.complete(socket)) {
                  socket.abort();
                }
              } catch (IOException | InterruptedException e) {
                boolean _ = opened.completeExceptionally(new CompletionException(e));
              } catch (RuntimeException e) {
                boolean _ = opened.completeExceptionally(e);
              }
            });
    return opened;
  }

  private static WebSocket await(CompletableFuture<WebSocket> handshake) throws IOException {
    try {
      return handshake.join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof IOException failure) {
        throw failure;
      }
      throw e;
    }
  }

  private Optional<String> proxyAuthorization(URI url) {
    return router().route(Target.of(url)).flatMap(HttpProxy::authorization);
  }
}
