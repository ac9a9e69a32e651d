package org.vexor.serve.rpc.proxy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Base64;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.vexor.base.MemoryBudget;
import org.vexor.serve.http.ServerResponse;
import org.vexor.serve.rpc.RpcServer;
import org.vexor.serve.rpc.Subscribers;
import org.vexor.serve.rpc.SubscriptionSource;
import org.vexor.serve.rpc.TransactionStatus;
import org.vexor.solana.Signature;

/// Tests calls that the proxy forwards on its server's event loop.
@Timeout(120)
@SuppressWarnings("InputStreamSlowMultibyteRead") // the scripted bodies need not be fast
final class ForwardingTest implements SubscriptionSource {
  private static final String REQUEST = "{\"jsonrpc\":\"2.0\",\"id\":7,\"method\":\"getBlock\"}";
  private static final String START = "{\"jsonrpc\":\"2.0\",\"result\":\"";
  private static final String JSON = "application/json";

  private final ProxyFixture proxy = new ProxyFixture();
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final RpcServer server;

  @SuppressWarnings("this-escape")
  ForwardingTest() throws IOException {
    server =
        RpcServer.start(
            proxy.methods, this, new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
  }

  @Override
  public Optional<TransactionStatus> cachedStatus(Signature signature) {
    return Optional.empty();
  }

  @Override
  public void attach(Subscribers subscribers) {}

  @AfterEach
  void close() {
    http.shutdownNow();
    server.close();
    proxy.close();
  }

  private HttpResponse<byte[]> call(String acceptedEncoding) throws Exception {
    var request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.address().getPort()))
            .header("Accept-Encoding", acceptedEncoding)
            .POST(HttpRequest.BodyPublishers.ofString(REQUEST));
    return http.send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
  }

  /// Makes the upstream node return a random result of about this length, and returns its response.
  private String script(int length, boolean isCompressed) throws IOException {
    byte[] random = new byte[length * 3 / 4];
    new Random(1).nextBytes(random);
    String text = START + Base64.getEncoder().encodeToString(random) + "\",\"id\":7}";
    var bytes = new ByteArrayOutputStream();
    try (var out = isCompressed ? new GZIPOutputStream(bytes) : bytes) {
      out.write(text.getBytes(UTF_8));
    }
    ServerResponse plain = ServerResponse.of(JSON, bytes.toByteArray());
    proxy.respondWith(
        "getBlock", () -> isCompressed ? plain.withHeader("Content-Encoding", "gzip") : plain);
    return text;
  }

  @ParameterizedTest
  @CsvSource({
    "20, true, gzip, false",
    "38000, false, gzip, false",
    "38000, true, 'deflate, gzip', true",
    "38000, true, 'gzip;q=0', false",
    "2000000, false, identity, false",
    "2000000, true, 'br, gzip;q=0.5', true",
    "2000000, true, identity, false"
  })
  void aResponseStaysCompressedOnlyForAClientThatAcceptsIt(
      int length, boolean isCompressed, String acceptedEncoding, boolean arrivesCompressed)
      throws Exception {
    String expected = script(length, isCompressed);
    HttpResponse<byte[]> response = call(acceptedEncoding);
    assertEquals(arrivesCompressed, response.headers().firstValue("Content-Encoding").isPresent());
    InputStream body = new ByteArrayInputStream(response.body());
    assertEquals(
        expected,
        new String((arrivesCompressed ? new GZIPInputStream(body) : body).readAllBytes(), UTF_8));
  }

  @ParameterizedTest
  @CsvSource({"20, false", "2000, false", "2000, true", "140000, false"})
  void eachKindOfResponseReleasesItsPermit(int length, boolean isCompressed) throws Exception {
    var _ = script(length, isCompressed);
    for (int i = 0; i <= MemoryBudget.RPC_CALLS.limit(); i++) {
      assertEquals(200, call("identity").statusCode());
    }
  }

  @Test
  void anUpstreamRateLimitKeepsItsStatus() throws Exception {
    proxy.httpStatus("getBlock", 429);
    HttpResponse<byte[]> response = call("gzip");
    assertEquals(429, response.statusCode());
    assertEquals(Optional.of("1"), response.headers().firstValue("Retry-After"));
  }

  @Test
  void aTruncatedResponseIsNotPassedOnAsComplete() {
    InputStream failing =
        new InputStream() {
          @Override
          public int read() throws IOException {
            throw new IOException("simulated failure");
          }
        };
    var start = new ByteArrayInputStream((START + "x".repeat(1 << 20)).getBytes(UTF_8));
    proxy.respondWith(
        "getBlock", () -> ServerResponse.streamed(JSON, new SequenceInputStream(start, failing)));
    assertThrows(IOException.class, () -> call("gzip"));
  }

  @Test
  void aClientThatStopsReadingHoldsBackOnlyItsOwnResponse() throws Exception {
    var produced = new AtomicLong();
    var closed = new CountDownLatch(1);
    InputStream endless =
        new InputStream() {
          @Override
          public int read() {
            long position = produced.getAndIncrement();
            return position < START.length() ? START.charAt((int) position) : 'x';
          }

          @Override
          public void close() {
            closed.countDown();
          }
        };
    proxy.respondWith("getBlock", () -> ServerResponse.streamed(JSON, endless));
    try (var stalled = new Socket(InetAddress.getLoopbackAddress(), server.address().getPort())) {
      String head = "POST / HTTP/1.1\r\nHost: localhost\r\nContent-Length: " + REQUEST.length();
      stalled.getOutputStream().write((head + "\r\n\r\n" + REQUEST).getBytes(UTF_8));
      assertEquals('H', stalled.getInputStream().read());
      for (long before = -1; produced.get() != before; Thread.sleep(300)) {
        before = produced.get();
        assertTrue(before < 128 << 20, "more than the socket buffers can hold");
      }
      assertEquals(script(20, false), new String(call("gzip").body(), UTF_8));
    }
    closed.await();
  }
}
