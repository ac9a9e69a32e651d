package org.vexor.base.net;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.vexor.base.net.TestResolver.FIRST;
import static org.vexor.base.net.TestResolver.SECOND;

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
import java.net.http.HttpClient;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.WebSocket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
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

/// Tests HTTP and WebSocket connections to a name with two loopback addresses.
@EnabledOnOs(OS.LINUX)
final class AddressFailoverTest {
  private static final String NAME = "rpc" + TestResolver.DOMAIN;
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final String PASSWORD = "password";
  private static final List<SSLContext> ORIGINAL_CONTEXT = new ArrayList<>();

  private final List<AutoCloseable> resources = new ArrayList<>();
  private final Map<ServerSocket, Thread> acceptors = new HashMap<>();
  private final HttpClient http = closeLater(Connector.DIRECT.httpClient(true, TIMEOUT));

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
    WebSocket socket =
        Connector.DIRECT
            .webSocket(http, url, TIMEOUT, Optional.empty(), new WebSocket.Listener() {})
            .get();
    assertFalse(socket.isOutputClosed());
    socket.abort();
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
    HttpClient client = closeLater(Connector.DIRECT.httpClient(false, Duration.ofSeconds(3)));
    var request = Connector.DIRECT.request(url("http", NAME, port)).build();
    assertTrue(client.send(request, BodyHandlers.ofString()).body().startsWith(SECOND));
  }

  @Test
  void requestsReachTheSecondAddressOfAProxy() throws Exception {
    var proxy =
        HttpProxy.parse(
            "my_proxy" + TestResolver.DOMAIN + ":" + serve(SECOND, 0, false).getLocalPort());
    Connector connector = Connector.of(_ -> Optional.of(proxy));
    HttpClient client = closeLater(connector.httpClient(false, TIMEOUT));
    var request = connector.request(url("http", NAME, 1)).build();
    assertEquals(SECOND + " " + NAME + ":1", client.send(request, BodyHandlers.ofString()).body());
  }

  @Test
  void cancellingARequestClosesItsConnection() throws Exception {
    var server = closeLater(new ServerSocket(0, 1, InetAddress.ofLiteral(SECOND)));
    var request = Connector.DIRECT.request(url("http", SECOND, server.getLocalPort())).build();
    var response = http.sendAsync(request, BodyHandlers.ofString());
    try (Socket accepted = server.accept()) {
      accepted.setSoTimeout(Math.toIntExact(TIMEOUT.toMillis()));
      assertEquals('G', accepted.getInputStream().read());
      assertTrue(response.cancel(true));
      assertTrue(accepted.getInputStream().readAllBytes().length > 0);
    }
  }

  private String get(URI url) throws InterruptedException, ExecutionException {
    var request = Connector.DIRECT.request(url).timeout(TIMEOUT).build();
    return http.sendAsync(request, BodyHandlers.ofString()).get().body();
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
                      // A probe, a rejected certificate, or the end of the test.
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
      host = line.startsWith("Host:") ? value : host;
      key = line.startsWith("Sec-WebSocket-Key:") ? value : key;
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
