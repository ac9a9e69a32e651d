package org.vexor.serve.http;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class HttpLimitsTest {
  private static final int MIB = 1 << 20;

  /// The rest of a request after its path. It asks the server to close the connection after the
  /// response.
  private static final String REQUEST_SUFFIX = " HTTP/1.1\r\nConnection: close\r\n\r\n";

  private final BlockingQueue<SocketClient> connected = new LinkedBlockingQueue<>();
  private final BlockingQueue<SocketClient> disconnected = new LinkedBlockingQueue<>();
  private final CountDownLatch bodyClosed = new CountDownLatch(1);
  private final AtomicLong bodyReadCount = new AtomicLong();
  private final List<AutoCloseable> closeables = new ArrayList<>();
  private final HttpSite site =
      new HttpSite()
          .get("/", _ -> ServerResponse.of("text/plain", "ok"))
          .get("/long", call -> ServerResponse.streamed("text/plain", body(call.query())))
          .socket(
              "/",
              new SocketListener() {
                @Override
                public void onConnect(HttpCall call, SocketClient client) {
                  connected.add(client);
                }

                @Override
                public void onMessage(SocketClient client, String text) {}

                @Override
                public void onDisconnect(SocketClient client) {
                  disconnected.add(client);
                }
              });
  private int port;

  /// A response body of the given kind: `whole` ends normally after 1 MiB, `broken` throws after 1
  /// MiB, and `endless` never ends.
  private InputStream body(String kind) {
    return new InputStream() {
      @Override
      public int read() throws IOException {
        boolean isAtEnd = bodyReadCount.incrementAndGet() > MIB && !kind.equals("endless");
        if (isAtEnd && kind.equals("broken")) {
          throw new IOException("simulated failure");
        }
        return isAtEnd ? -1 : 'x';
      }

      @Override
      public int read(byte[] target, int offset, int length) throws IOException {
        return super.read(target, offset, 1);
      }

      @Override
      public void close() {
        bodyClosed.countDown();
      }
    };
  }

  private void start(HttpLimits limits) throws IOException {
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    HttpPort started = HttpPort.start(site, Optional.empty(), limits, address);
    closeables.add(started);
    port = started.address().getPort();
  }

  /// Returns limits that allow two connections, with `timeout` as both the write timeout and the
  /// idle timeout.
  private static HttpLimits limits(long clientBytes, long totalBytes, Duration timeout) {
    return new HttpLimits(2, clientBytes, totalBytes, timeout, timeout);
  }

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable each : closeables) {
      each.close();
    }
  }

  private Socket connect(String request) throws IOException {
    var socket = new Socket(InetAddress.getLoopbackAddress(), port);
    closeables.add(socket);
    socket.setSoTimeout(60_000);
    socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
    return socket;
  }

  private String exchange(String request) throws IOException {
    Socket socket = connect(request);
    return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
  }

  /// Opens a WebSocket on a raw socket, so that the client reads only when the test does.
  private Socket openWebSocket() throws IOException {
    Socket socket =
        connect(
            """
            GET / HTTP/1.1\r
            Host: a\r
            Upgrade: websocket\r
            Connection: Upgrade\r
            Sec-WebSocket-Version: 13\r
            Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r
            \r
            """);
    readUntil(socket, "\r\n\r\n");
    return socket;
  }

  private static String readUntil(Socket socket, String end) throws IOException {
    var text = new StringBuilder();
    while (text.indexOf(end) < 0) {
      int next = socket.getInputStream().read();
      assertTrue(next >= 0, text::toString);
      text.append((char) next);
    }
    return text.toString();
  }

  private static SocketClient next(BlockingQueue<SocketClient> queue) throws InterruptedException {
    return Objects.requireNonNull(queue.poll(1, TimeUnit.MINUTES));
  }

  @Test
  void acceptsLongUrlsAndCookies() throws IOException {
    start(HttpLimits.DEFAULT);
    String token = "a".repeat(30_000);
    String response =
        exchange(
            "GET /?" + token + " HTTP/1.1\r\nCookie: " + token + "\r\nConnection: close\r\n\r\n");
    assertTrue(response.startsWith("HTTP/1.1 200 "), response);
  }

  @Test
  void rejectsAndCountsOversizedRequests() throws IOException {
    start(HttpLimits.DEFAULT);
    String oversizedText = "a".repeat(HttpLimits.MAX_HEADER_BYTES + 1);
    String oversizedPostHead = "POST / HTTP/1.1\r\nContent-Length: 1048577\r\n";
    assertTrue(
        readUntil(connect("GET /" + oversizedText), "65536 bytes").startsWith("HTTP/1.1 414 "));
    assertTrue(
        readUntil(connect("GET / HTTP/1.1\r\nCookie: " + oversizedText), "65536 bytes")
            .startsWith("HTTP/1.1 431 "));
    assertTrue(
        readUntil(connect(oversizedPostHead + "\r\n"), "1048576 bytes")
            .startsWith("HTTP/1.1 413 "));
    assertTrue(
        readUntil(connect(oversizedPostHead + "Expect: 100-continue\r\n\r\n"), "1048576 bytes")
            .startsWith("HTTP/1.1 413 "));
    assertEquals(1, site.refusals().count(Refusals.Limit.URL_LENGTH));
    assertEquals(1, site.refusals().count(Refusals.Limit.HEADER_SIZE));
    assertEquals(2, site.refusals().count(Refusals.Limit.REQUEST_SIZE));
  }

  @Test
  void anIdleConnectionGivesWayToANewOne() throws Exception {
    start(limits(MIB, MIB, Duration.ofMinutes(10)));
    Socket busy = connect("GET /long?endless" + REQUEST_SUFFIX);
    readUntil(busy, "\r\n\r\n");
    Socket idle = openWebSocket();
    next(connected);
    assertTrue(exchange("GET /" + REQUEST_SUFFIX).startsWith("HTTP/1.1 200 "));
    assertEquals(-1, idle.getInputStream().read());
    assertEquals(1, bodyClosed.getCount());
  }

  @Test
  void respondsWith503IfEveryConnectionHasACall() throws Exception {
    start(limits(MIB, MIB, Duration.ofMinutes(1)));
    for (int i = 0; i < 2; i++) {
      openWebSocket();
      next(connected).beginCall();
    }
    String response = exchange("GET /" + REQUEST_SUFFIX);
    assertTrue(response.matches("(?s)HTTP/1.1 503 .*limit of 2 connections.*"), response);
    assertEquals(1, site.refusals().count(Refusals.Limit.CONNECTIONS));
  }

  @Test
  void streamsABodyLargerThanTheBufferLimitsOverHttp11AndHttp10() throws IOException {
    start(limits(MIB / 8, MIB / 8, Duration.ofMinutes(1)));
    assertTrue(exchange("GET /long?whole" + REQUEST_SUFFIX).endsWith("x\r\n0\r\n\r\n"));
    bodyReadCount.set(0);
    assertTrue(exchange("GET /long?whole HTTP/1.0\r\n\r\n").endsWith("\r\n\r\n" + "x".repeat(MIB)));
  }

  @Test
  void omitsTheLastChunkWhenTheBodyStreamFails() throws IOException {
    start(HttpLimits.DEFAULT);
    assertTrue(exchange("GET /long?broken" + REQUEST_SUFFIX).endsWith("x\r\n"));
  }

  @Test
  void closesTheBodyStreamAfterAWriteTimeout() throws Exception {
    start(new HttpLimits(2, MIB, MIB, Duration.ofMillis(500), Duration.ofMinutes(1)));
    connect("GET /long?endless" + REQUEST_SUFFIX);
    assertTrue(bodyClosed.await(1, TimeUnit.MINUTES));
    assertEquals(1, site.refusals().count(Refusals.Limit.WRITE_TIMEOUT));
  }

  @Test
  void closesAClientThatExceedsItsBuffer() throws Exception {
    start(limits(MIB, 100 * MIB, Duration.ofMinutes(1)));
    openWebSocket();
    SocketClient stalled = next(connected);
    for (int i = 0; i < 64; i++) {
      stalled.send("x".repeat(MIB));
    }
    assertEquals(stalled, next(disconnected));
    assertEquals(1, site.refusals().count(Refusals.Limit.CLIENT_BUFFER));
  }

  @Test
  void theTotalBudgetEvictsTheLargestBacklogNotTheCurrentWriter() throws Exception {
    start(limits(100 * MIB, 20 * MIB, Duration.ofMinutes(1)));
    openWebSocket();
    SocketClient stalled = next(connected);
    Socket healthySocket = openWebSocket();
    SocketClient healthy = next(connected);
    stalled.send("x".repeat(19 * MIB));
    healthy.send("y".repeat(2 * MIB));
    assertEquals(stalled, next(disconnected));
    // The WebSocket frame header of a message of this size has 10 bytes.
    assertEquals(10 + 2 * MIB, healthySocket.getInputStream().readNBytes(10 + 2 * MIB).length);
    assertEquals(1, site.refusals().count(Refusals.Limit.TOTAL_BUFFER));
  }

  @Test
  void keepsAnIdleWebSocketOpenOnlyWhileItRespondsToPings() throws Exception {
    start(limits(MIB, MIB, Duration.ofSeconds(2)));
    Socket socket = openWebSocket();
    for (int i = 0; i < 6; i++) {
      // Read an empty ping frame, and respond with an empty, masked pong frame.
      assertArrayEquals(new byte[] {(byte) 0x89, 0}, socket.getInputStream().readNBytes(2));
      socket.getOutputStream().write(new byte[] {(byte) 0x8a, (byte) 0x80, 0, 0, 0, 0});
    }
    assertEquals(List.of(), List.copyOf(disconnected));
    // The client now ignores the pings, so the server disconnects it.
    assertEquals(next(connected), next(disconnected));
    assertEquals(1, site.refusals().count(Refusals.Limit.PING_TIMEOUT));
  }

  @Test
  void anIncompleteHeadCountsAgainstTheTotalBudget() throws IOException {
    start(limits(MIB, MIB / 8, Duration.ofMinutes(1)));
    Socket socket = connect("GET /" + "a".repeat(MIB / 32 + 1));
    assertEquals(-1, socket.getInputStream().read());
    assertEquals(1, site.refusals().count(Refusals.Limit.TOTAL_BUFFER));
  }

  @Test
  void completeRequestsDoNotAccumulateInTheBudget() throws IOException {
    start(limits(MIB / 8, MIB / 8, Duration.ofMinutes(1)));
    Socket socket = connect("");
    String request = "GET /?" + "a".repeat(10_000) + " HTTP/1.1\r\n\r\n";
    for (int i = 0; i < 20; i++) {
      socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
      assertTrue(readUntil(socket, "\r\n\r\nok").startsWith("HTTP/1.1 200 "));
    }
  }
}
