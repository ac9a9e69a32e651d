package org.vexor.solana.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.base.net.Connector;
import org.vexor.base.net.HttpProxy;

/// Plays the server on a plain socket.
@Timeout(60)
final class HttpClientTest {
  private static final String OK = "HTTP/1.1 200 OK\r\n";
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final ServerSocket server = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
  private final URI url = URI.create("http://127.0.0.1:" + server.getLocalPort() + "/a%20b?key=1");
  private final AtomicLong received = new AtomicLong();
  private volatile Optional<HttpProxy> route = Optional.empty();
  private final HttpClient client = new HttpClient(Connector.of(_ -> route), TIMEOUT);

  HttpClientTest() throws IOException {}

  @AfterEach
  void close() throws IOException {
    client.close();
    server.close();
  }

  private CompletableFuture<Response> post(Duration timeout) {
    var post = new Post(EmptyHttpHeaders.INSTANCE, new byte[0], timeout, 4, received::addAndGet);
    return client.post(url, post, Optional.empty());
  }

  /// Reads a request, sends `response`, and returns the request.
  private static String respond(Socket socket, String response) throws IOException {
    var request = new StringBuilder();
    while (!request.toString().endsWith("\r\n\r\n")) {
      int next = socket.getInputStream().read();
      assertTrue(next >= 0, "the client closed the connection");
      request.append((char) next);
    }
    socket.getOutputStream().write(response.getBytes(US_ASCII));
    return request.toString();
  }

  private static String text(CompletableFuture<Response> response) throws Exception {
    return new String(Futures.await(response).start(), US_ASCII);
  }

  @Test
  void reusesAConnectionAndSkipsAnInterimResponse() throws Exception {
    var first = post(TIMEOUT);
    try (Socket socket = server.accept()) {
      String request =
          respond(socket, "HTTP/1.1 103 Hints\r\n\r\n" + OK + "Content-Length: 1\r\n\r\na");
      assertTrue(request.startsWith("POST /a%20b?key=1 HTTP/1.1\r\n"), request);
      assertEquals("a", text(first));
      var second = post(TIMEOUT);
      var _ = respond(socket, OK + "Transfer-Encoding: chunked\r\n\r\n1\r\nb\r\n0\r\n\r\n");
      assertEquals("b", text(second));
    }
  }

  @Test
  void aRequestIsRepeatedOnceIfAReusedConnectionCloses() throws Exception {
    var first = post(TIMEOUT);
    CompletableFuture<Response> second;
    try (Socket socket = server.accept()) {
      var _ = respond(socket, OK + "Content-Length: 1\r\n\r\na");
      assertEquals("a", text(first));
      second = post(TIMEOUT);
      var _ = respond(socket, "");
    }
    CompletableFuture<Response> third;
    try (Socket socket = server.accept()) {
      var _ = respond(socket, OK + "Content-Length: 1\r\n\r\nb");
      assertEquals("b", text(second));
      third = post(TIMEOUT);
    }
    server.accept().close();
    assertThrows(IOException.class, () -> text(third));
  }

  @Test
  void aBodyWithoutALengthEndsWithTheConnection() throws Exception {
    var response = post(TIMEOUT);
    try (Socket socket = server.accept()) {
      var _ = respond(socket, OK + "\r\nabc");
    }
    assertEquals("abc", text(response));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        OK,
        OK + "Content-Length: 3\r\n\r\na",
        OK + "Transfer-Encoding: chunked\r\n\r\n1\r\na\r\n",
        "SSH-2.0\r\n\r\n"
      })
  void anIncompleteResponseFails(String start) throws Exception {
    var response = post(TIMEOUT);
    try (Socket socket = server.accept()) {
      var _ = respond(socket, start);
    }
    assertThrows(IOException.class, () -> text(response));
  }

  @Test
  void aBodyIsReadOnlyAsFastAsItIsConsumed() throws Exception {
    int length = 32 << 20;
    var pending = post(TIMEOUT);
    try (Socket socket = server.accept()) {
      var _ =
          Futures.onVirtualThread(
              () ->
                  respond(
                      socket, OK + "Content-Length: " + length + "\r\n\r\n" + "x".repeat(length)));
      Response response = Futures.await(pending);
      Thread.sleep(300);
      assertTrue(received.get() < 256 << 10, received + " bytes were read");
      long total = response.start().length;
      for (boolean isEnd = false; !isEnd; ) {
        ByteBuf part = Futures.await(response.rest().orElseThrow().next());
        isEnd = !part.isReadable();
        total += part.readableBytes();
        part.release();
      }
      assertEquals(length, total);
    }
  }

  @Test
  void aStalledBodyTimesOutAndClosesTheConnection() throws Exception {
    var pending = post(Duration.ofSeconds(2));
    try (Socket socket = server.accept()) {
      var _ = respond(socket, OK + "Content-Length: 9\r\n\r\nabcd");
      BodySource rest = Futures.await(pending).rest().orElseThrow();
      assertThrows(HttpTimeoutException.class, () -> Futures.await(rest.next()));
      assertEquals(-1, socket.getInputStream().read());
    }
  }

  @Test
  void aNewRouteReplacesTheIdleConnections() throws Exception {
    var direct = post(TIMEOUT);
    try (Socket first = server.accept()) {
      assertFalse(respond(first, OK + "Content-Length: 0\r\n\r\n").contains("Proxy-"));
      assertEquals("", text(direct));
      route = Optional.of(HttpProxy.parse("me:secret@127.0.0.1:" + server.getLocalPort()));
      Thread.sleep(1_100);
      var _ = post(TIMEOUT);
      try (Socket second = server.accept()) {
        String request = respond(second, "");
        assertTrue(request.startsWith("POST " + url + " "), request);
        assertTrue(request.contains("Proxy-Authorization: Basic bWU6c2VjcmV0"), request);
      }
      assertEquals(-1, first.getInputStream().read());
    }
  }

  @Test
  void closingFailsTheRequestsAndEndsTheThread() throws Exception {
    var own = HttpClient.withThread("own-client", Connector.DIRECT, TIMEOUT);
    var post = new Post(EmptyHttpHeaders.INSTANCE, new byte[0], TIMEOUT, 4, _ -> {});
    assertEquals(Optional.empty(), ownThread());
    var response = own.post(url, post, Optional.empty());
    try (Socket socket = server.accept()) {
      var _ = respond(socket, "");
      Thread thread = ownThread().orElseThrow();
      own.close();
      assertThrows(IOException.class, () -> text(response));
      assertEquals(-1, socket.getInputStream().read());
      assertTrue(thread.join(TIMEOUT));
    }
    assertThrows(IOException.class, () -> text(own.post(url, post, Optional.empty())));
  }

  private static Optional<Thread> ownThread() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().startsWith("own-client"))
        .findAny();
  }
}
