package org.vexor.solana.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.vexor.solana.http.TestResolver.FIRST;
import static org.vexor.solana.http.TestResolver.SECOND;

import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.base.net.Connector;
import org.vexor.base.net.HttpProxy;

/// Tests HTTP and WebSocket connections to a name with two loopback addresses.
@EnabledOnOs(OS.LINUX)
final class AddressFailoverTest {
  private static final String NAME = "rpc" + TestResolver.DOMAIN;
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Post POST =
      new Post(EmptyHttpHeaders.INSTANCE, new byte[0], TIMEOUT, 1_000, _ -> {});
  private static final String PASSWORD = "password";
  private static final List<SSLContext> ORIGINAL_CONTEXT = new ArrayList<>();

  private final List<AutoCloseable> resources = new ArrayList<>();
  private final Map<ServerSocket, Thread> acceptors = new HashMap<>();
  private final HttpClient http = closeLater(new HttpClient(Connector.DIRECT, TIMEOUT));

  /// Makes the default TLS context present and trust a certificate for [#NAME].
  @BeforeAll
  static void createCertificate(@TempDir Path directory) throws Exception {
    Path file = directory.resolve("keys.p12");
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin/keytool").toString());
    command.addAll(List.of("-genkeypair", "-keyalg", "EC", "-dname", "CN=test"));
    command.addAll(List.of("-ext", "san=dns:" + NAME, "-storepass", PASSWORD));
    command.addAll(List.of("-keystore", file.toString()));
    assertEquals(0, new ProcessBuilder(command).start().waitFor());
    KeyStore store = KeyStore.getInstance(file.toFile(), PASSWORD.toCharArray());
    KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
    keys.init(store, PASSWORD.toCharArray());
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(store);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
    ORIGINAL_CONTEXT.add(SSLContext.getDefault());
    SSLContext.setDefault(context);
  }

  @AfterAll
  static void restoreDefaultContext() {
    ORIGINAL_CONTEXT.forEach(SSLContext::setDefault);
  }

  @AfterEach
  void closeAll() throws Exception {
    for (AutoCloseable resource : resources) {
      resource.close();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void requestsReachTheSecondAddress(boolean isTls) throws Exception {
    int port = serve(SECOND, 0, isTls).getLocalPort();
    assertEquals(SECOND + " " + NAME + ":" + port, get(url(isTls ? "https" : "http", NAME, port)));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void webSocketsReachTheSecondAddress(boolean isTls) throws Exception {
    URI url = url(isTls ? "wss" : "ws", NAME, serve(SECOND, 0, isTls).getLocalPort());
    var server = new WebSocketServer(url, NAME, Optional.empty(), text -> text, () -> {});
    assertTrue(http.open(server, new ChannelInboundHandlerAdapter()).get().isActive());
  }

  @Test
  void theNameIsVerifiedAtTheSecondAddress() throws Exception {
    URI url = url("https", "other" + TestResolver.DOMAIN, serve(SECOND, 0, true).getLocalPort());
    Throwable failure = assertThrows(ExecutionException.class, () -> get(url)).getCause();
    assertInstanceOf(SSLHandshakeException.class, failure);
    assertTrue(String.valueOf(failure).contains(url.getHost()), String.valueOf(failure));
  }

  @Test
  void followsTheLiveAddressAndReportsWhenThereIsNone() throws Exception {
    ServerSocket first = serve(FIRST, 0, false);
    int port = first.getLocalPort();
    ServerSocket second = serve(SECOND, port, false);
    URI url = url("http", NAME, port);
    assertTrue(get(url).startsWith(FIRST));
    stop(first);
    assertTrue(get(url).startsWith(SECOND));
    ServerSocket restarted = serve(FIRST, port, false);
    stop(second);
    assertTrue(get(url).startsWith(FIRST));
    stop(restarted);
    assertInstanceOf(
        ConnectException.class, assertThrows(ExecutionException.class, () -> get(url)).getCause());
    var _ = serve(SECOND, port, false);
    assertTrue(get(url).startsWith(SECOND));
  }

  /// Linux drops connection requests while a listener's backlog is full.
  @Test
  void skipsAnAddressThatDoesNotRespond() throws Exception {
    int port = serve(SECOND, 0, false).getLocalPort();
    var full = closeLater(new ServerSocket(port, 1, InetAddress.ofLiteral(FIRST)));
    assertThrows(
        SocketTimeoutException.class,
        () -> {
          for (int i = 0; i < 16; i++) {
            closeLater(new Socket()).connect(full.getLocalSocketAddress(), 200);
          }
        });
    HttpClient client = closeLater(new HttpClient(Connector.DIRECT, Duration.ofSeconds(3)));
    assertTrue(get(client, url("http", NAME, port)).startsWith(SECOND));
  }

  @Test
  void requestsReachTheSecondAddressOfAProxy() throws Exception {
    var proxy =
        HttpProxy.parse(
            "my_proxy" + TestResolver.DOMAIN + ":" + serve(SECOND, 0, false).getLocalPort());
    Connector connector = Connector.of(_ -> Optional.of(proxy));
    HttpClient client = closeLater(new HttpClient(connector, TIMEOUT));
    assertEquals(SECOND + " " + NAME + ":1", get(client, url("http", NAME, 1)));
  }

  @Test
  void cancellingARequestClosesItsConnection() throws Exception {
    var server = closeLater(new ServerSocket(0, 1, InetAddress.ofLiteral(SECOND)));
    var response = http.post(url("http", SECOND, server.getLocalPort()), POST, Optional.empty());
    try (Socket accepted = server.accept()) {
      accepted.setSoTimeout(Math.toIntExact(TIMEOUT.toMillis()));
      assertEquals('P', accepted.getInputStream().read());
      assertTrue(response.cancel(true));
      assertTrue(accepted.getInputStream().readAllBytes().length > 0);
    }
  }

  private String get(URI url) throws InterruptedException, ExecutionException {
    return get(http, url);
  }

  private static String get(HttpClient client, URI url)
      throws InterruptedException, ExecutionException {
    return new String(client.post(url, POST, Optional.empty()).get().start(), US_ASCII);
  }

  private static URI url(String scheme, String host, int port) {
    return URI.create(scheme + "://" + host + ":" + port + "/");
  }

  private <T extends AutoCloseable> T closeLater(T resource) {
    resources.add(resource);
    return resource;
  }

  /// Starts a server that accepts WebSocket upgrades, and answers other requests with its address
  /// and the `Host` header.
  private ServerSocket serve(String address, int port, boolean isTls) throws Exception {
    ServerSocket listener =
        closeLater(
            isTls
                ? SSLContext.getDefault().getServerSocketFactory().createServerSocket()
                : new ServerSocket());
    listener.bind(new InetSocketAddress(InetAddress.ofLiteral(address), port));
    Thread acceptor =
        Thread.ofPlatform()
            .daemon()
            .start(
                () -> {
                  while (!listener.isClosed()) {
                    try (Socket socket = listener.accept()) {
                      respond(socket, address);
                    } catch (IOException | GeneralSecurityException _) {
                      // A rejected certificate, or the end of the test.
                    }
                  }
                });
    acceptors.put(listener, acceptor);
    return listener;
  }

  /// The port accepts connections until the blocked `accept` call has returned.
  private void stop(ServerSocket listener) throws IOException, InterruptedException {
    listener.close();
    assertTrue(Objects.requireNonNull(acceptors.get(listener)).join(TIMEOUT));
  }

  private static void respond(Socket socket, String address)
      throws IOException, GeneralSecurityException {
    var in = new BufferedReader(new InputStreamReader(socket.getInputStream(), US_ASCII));
    String host = "";
    String key = "";
    for (String line = in.readLine(); line != null && !line.isEmpty(); line = in.readLine()) {
      String value = line.substring(line.indexOf(' ') + 1);
      host = line.toLowerCase(Locale.ROOT).startsWith("host:") ? value : host;
      key = line.toLowerCase(Locale.ROOT).startsWith("sec-websocket-key:") ? value : key;
    }
    byte[] accept =
        MessageDigest.getInstance("SHA-1")
            .digest((key + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11").getBytes(US_ASCII));
    String body = address + " " + host;
    String response =
        key.isEmpty()
            ? "HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: %d\r\n\r\n%s"
                .formatted(body.length(), body)
            : "HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
                + "Sec-WebSocket-Accept: %s\r\n\r\n"
                    .formatted(Base64.getEncoder().encodeToString(accept));
    socket.getOutputStream().write(response.getBytes(US_ASCII));
    if (!key.isEmpty()) {
      int _ = in.read(); // until the client closes
    }
  }
}
