package org.vexor.serve.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class HttpPortTest {
  private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
  private final BlockingQueue<SocketClient> clients = new LinkedBlockingQueue<>();
  private final HttpPort port;

  HttpPortTest() throws IOException {
    port =
        HttpPort.start(
            new HttpSite()
                .get("/one", _ -> ServerResponse.of("text/plain", "first"))
                .get("/two", _ -> ServerResponse.of("text/plain", "second"))
                .get(
                    "/broken",
                    _ -> {
                      throw new IOException("simulated failure");
                    })
                .socket("/socket", new Echo())
                .events("/events", new RecordingEventSource()),
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
  }

  private final class Echo implements SocketListener {
    @Override
    public void onConnect(HttpCall call, SocketClient client) {
      events.add("joined");
    }

    @Override
    public void onMessage(SocketClient client, String text) {
      switch (text) {
        case "close" -> client.closeWithError("requested");
        case "late" -> events.add("still open");
        default -> client.send(text);
      }
    }

    @Override
    public void onDisconnect(SocketClient client) {
      events.add("left");
    }
  }

  private final class RecordingEventSource implements EventSource {
    @Override
    public void onConnect(HttpCall call, SocketClient client) {
      clients.add(client);
    }

    @Override
    public void onDisconnect(SocketClient client) {
      events.add("left");
    }
  }

  @AfterEach
  void close() {
    port.close();
  }

  private Socket connect(String request) throws IOException {
    var socket = new Socket(InetAddress.getLoopbackAddress(), port.address().getPort());
    socket.setSoTimeout(20_000);
    socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
    return socket;
  }

  private String exchange(String request) throws IOException {
    try (Socket socket = connect(request)) {
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
    }
  }

  @Test
  void respondsToPipelinedRequestsInOrder() throws IOException {
    String responses =
        exchange("GET /one?x HTTP/1.1\r\n\r\nGET /two HTTP/1.1\r\nConnection: close\r\n\r\n");
    assertTrue(
        responses.matches("(?s)HTTP/1.1 200 .*\r\n\r\nfirstHTTP/1.1 200 .*\r\n\r\nsecond"),
        responses);
  }

  @Test
  void acceptsARequestTargetInAbsoluteForm() throws IOException {
    String response =
        exchange("GET http://localhost:1/one?x HTTP/1.1\r\nConnection: close\r\n\r\n");
    assertTrue(response.matches("(?s)HTTP/1.1 200 .*first"), response);
  }

  @Test
  void respondsWithErrorStatuses() throws IOException {
    String requestSuffix = " HTTP/1.1\r\nConnection: close\r\n\r\n";
    assertTrue(exchange("GET /else" + requestSuffix).startsWith("HTTP/1.1 404 "));
    assertTrue(exchange("DELETE /one" + requestSuffix).startsWith("HTTP/1.1 405 "));
    assertTrue(exchange("GET /broken" + requestSuffix).startsWith("HTTP/1.1 500 "));
    assertTrue(exchange("no request at all\r\n\r\n").startsWith("HTTP/1.1 400 "));
    String headResponse = exchange("HEAD /one" + requestSuffix);
    assertTrue(
        headResponse.contains("content-length: 5") && headResponse.endsWith("\r\n\r\n"),
        headResponse);
  }

  @Test
  void aggregatesFragmentedWebSocketMessages() throws Exception {
    var listener =
        new WebSocket.Listener() {
          @Override
          public @Nullable CompletionStage<?> onText(
              WebSocket socket, CharSequence text, boolean last) {
            events.add(text.toString());
            socket.request(1);
            return null;
          }
        };
    try (HttpClient http = HttpClient.newHttpClient()) {
      URI uri = URI.create("ws://127.0.0.1:" + port.address().getPort() + "/socket");
      WebSocket socket = http.newWebSocketBuilder().buildAsync(uri, listener).join();
      assertEquals("joined", events.poll(2, TimeUnit.MINUTES));
      for (String part : new String[] {"in ", "three ", "parts"}) {
        socket.sendText(part, part.equals("parts")).join();
      }
      socket.sendText("and one", true).join();
      assertEquals("in three parts", events.poll(2, TimeUnit.MINUTES));
      assertEquals("and one", events.poll(2, TimeUnit.MINUTES));
      socket.abort();
      assertEquals("left", events.poll(2, TimeUnit.MINUTES));
    }
  }

  @Test
  void keepsReadingAfterItsCloseFrameUntilATimeout() throws Exception {
    var listener =
        new WebSocket.Listener() {
          @Override
          public CompletionStage<?> onClose(WebSocket socket, int status, String reason) {
            events.add(status + " " + reason);
            return new CompletableFuture<>(); // never responds with a Close frame
          }
        };
    try (HttpClient http = HttpClient.newHttpClient()) {
      URI uri = URI.create("ws://127.0.0.1:" + port.address().getPort() + "/socket");
      WebSocket socket = http.newWebSocketBuilder().buildAsync(uri, listener).join();
      try {
        socket.sendText("close", true).join();
        assertEquals("joined", events.poll(2, TimeUnit.MINUTES));
        assertEquals("1011 requested", events.poll(2, TimeUnit.MINUTES));
        // Not in onClose, where the first send may still be pending, so that this one would fail.
        socket.sendText("late", true).join();
        assertEquals("still open", events.poll(2, TimeUnit.MINUTES));
        assertEquals("left", events.poll(2, TimeUnit.MINUTES));
      } finally {
        socket.abort();
      }
    }
  }

  @Test
  void streamsEventsUntilTheClientDisconnects() throws Exception {
    try (Socket socket = connect("GET /events HTTP/1.1\r\n\r\n")) {
      SocketClient client = clients.poll(2, TimeUnit.MINUTES);
      assertTrue(client != null, "a client must connect to the event stream");
      client.send("data: 1\n\n");
      var received = new StringBuilder();
      while (received.indexOf("data: 1\n\n") < 0) {
        received.append((char) socket.getInputStream().read());
      }
      assertTrue(received.toString().contains("text/event-stream"), received.toString());
    }
    assertEquals("left", events.poll(2, TimeUnit.MINUTES));
  }
}
