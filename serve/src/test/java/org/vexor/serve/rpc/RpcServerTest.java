package org.vexor.serve.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.vexor.serve.http.HttpLimits;
import org.vexor.solana.Signature;

/// Tests [RpcServer] over HTTP and WebSocket on the loopback interface.
final class RpcServerTest {
  private static final JsonMapper JSON = new JsonMapper();

  private volatile RpcOutcome outcome = RpcOutcome.of("ok");
  private final RpcMethods methods =
      new RpcMethods() {
        @Override
        public RpcOutcome call(String method, RpcParams params) {
          return outcome;
        }

        @Override
        public Optional<Completion> sendAtOnce(RpcParams params) {
          return Optional.of(() -> RpcOutcome.of(Thread.currentThread().getName()));
        }
      };
  private final FakeSubscriptions subscriptions = new FakeSubscriptions();
  private final HttpClient http = HttpClient.newHttpClient();
  private final BlockingQueue<String> messages = new LinkedBlockingQueue<>();
  private RpcServer server;
  private String address = "";

  @BeforeEach
  void start() throws IOException {
    server =
        RpcServer.start(
            methods, subscriptions, new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    address = "127.0.0.1:" + server.address().getPort();
  }

  @AfterEach
  void stop() {
    http.shutdownNow();
    server.close();
  }

  private HttpResponse<String> post(String body) throws IOException, InterruptedException {
    return http.send(
        HttpRequest.newBuilder(URI.create("http://" + address))
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString(body))
            .build(),
        HttpResponse.BodyHandlers.ofString());
  }

  private WebSocket connect() {
    return http.newWebSocketBuilder()
        .buildAsync(
            URI.create("ws://" + address),
            new WebSocket.Listener() {
              @Override
              public @Nullable CompletionStage<?> onText(
                  WebSocket socket, CharSequence text, boolean last) {
                messages.add(text.toString());
                socket.request(1);
                return null;
              }
            })
        .join();
  }

  private JsonNode nextMessage() throws IOException, InterruptedException {
    String text = messages.poll(2, TimeUnit.MINUTES);
    return JSON.readTree(text == null ? "\"timed out\"" : text);
  }

  @Test
  void respondsOverHttp() throws Exception {
    HttpResponse<String> response = post("{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"getHealth\"}");
    assertEquals(200, response.statusCode());
    assertEquals("ok", JSON.readTree(response.body()).path("result").asText());
    assertTrue(
        response.headers().firstValue("Content-Type").orElse("").startsWith("application/json"));
  }

  @Test
  void theHealthRouteFollowsGetHealth() throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://" + address + "/health")).build();
    assertEquals("ok", http.send(request, HttpResponse.BodyHandlers.ofString()).body());
    outcome = RpcOutcome.error(RpcOutcome.NODE_UNHEALTHY, "Node is unhealthy");
    assertEquals("behind", http.send(request, HttpResponse.BodyHandlers.ofString()).body());
  }

  @Test
  void rejectsAnOversizedRequestBody() throws Exception {
    HttpResponse<String> response = post(" ".repeat(HttpLimits.MAX_BODY_BYTES + 1));
    assertEquals(413, response.statusCode());
  }

  @Test
  void notifiesOnceWhenASignatureReachesItsCommitment() throws Exception {
    Signature signature = Signature.of(new byte[Signature.LENGTH]);
    WebSocket socket = connect();
    socket
        .sendText(
            "{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"signatureSubscribe\",\"params\":[\"%s\",{\"commitment\":\"confirmed\"}]}"
                .formatted(signature),
            true)
        .join();
    long id = nextMessage().path("result").asLong();
    subscriptions.statusBySignature.put(
        signature, new TransactionStatus(40, Commitment.PROCESSED, 0, Optional.empty()));
    subscriptions.notifySubscribers(40);
    subscriptions.statusBySignature.put(
        signature, new TransactionStatus(40, Commitment.CONFIRMED, 1, Optional.empty()));
    subscriptions.notifySubscribers(41);
    JsonNode notification = nextMessage();
    assertEquals("signatureNotification", notification.path("method").asText());
    assertEquals(id, notification.at("/params/subscription").asLong());
    assertEquals(40, notification.at("/params/result/context/slot").asLong());
    assertTrue(notification.at("/params/result/value/err").isNull());
    subscriptions.notifySubscribers(42);
    socket
        .sendText(
            "{\"jsonrpc\":\"2.0\",\"id\":2,\"method\":\"signatureUnsubscribe\",\"params\":[%d]}"
                .formatted(id),
            true)
        .join();
    assertTrue(nextMessage().has("error"), "unsubscribing must fail after the notification");
    socket.abort();
  }

  @Test
  void allowsAnyCorsOrigin() throws Exception {
    HttpResponse<String> preflight =
        http.send(
            HttpRequest.newBuilder(URI.create("http://" + address))
                .header("Access-Control-Request-Headers", "content-type,solana-client")
                .method("OPTIONS", HttpRequest.BodyPublishers.noBody())
                .build(),
            HttpResponse.BodyHandlers.ofString());
    assertEquals(204, preflight.statusCode());
    assertEquals(
        "content-type,solana-client",
        preflight.headers().firstValue("Access-Control-Allow-Headers").orElse(""));
    HttpResponse<String> response = post("{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"getSlot\"}");
    assertEquals("*", response.headers().firstValue("Access-Control-Allow-Origin").orElse(""));
  }

  @Test
  void notifiesImmediatelyIfTheStatusIsCached() throws Exception {
    Signature signature = Signature.of(new byte[Signature.LENGTH]);
    subscriptions.statusBySignature.put(
        signature, new TransactionStatus(9, Commitment.FINALIZED, 31, Optional.empty()));
    WebSocket socket = connect();
    socket
        .sendText(
            "{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"signatureSubscribe\",\"params\":[\"%s\"]}"
                .formatted(signature),
            true)
        .join();
    assertTrue(nextMessage().has("result"));
    assertEquals("signatureNotification", nextMessage().path("method").asText());
    socket.abort();
  }

  @Test
  void supportsSlotSubscribeAndUnsubscribe() throws Exception {
    WebSocket socket = connect();
    socket.sendText("{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"slotSubscribe\"}", true).join();
    long id = nextMessage().path("result").asLong();
    subscriptions.notifySubscribers(40);
    assertEquals(40, nextMessage().at("/params/result/slot").asLong());
    socket
        .sendText(
            "{\"jsonrpc\":\"2.0\",\"id\":2,\"method\":\"slotUnsubscribe\",\"params\":[%d]}"
                .formatted(id),
            true)
        .join();
    assertTrue(nextMessage().path("result").asBoolean());
    socket.abort();
  }

  @Test
  void bindErrorIncludesThePortInUse() {
    InetSocketAddress boundAddress = server.address();
    IOException failure =
        assertThrows(
            IOException.class, () -> RpcServer.start(methods, subscriptions, boundAddress));
    assertTrue(
        String.valueOf(failure.getMessage()).contains(String.valueOf(boundAddress.getPort())),
        failure.toString());
  }

  @Test
  void aCallWithoutPreflightStartsNoThread() throws Exception {
    String call = "{'id':1,'method':'sendTransaction','params':['',{'skipPreflight':true}]}";
    String thread = JSON.readTree(post(call.replace('\'', '"')).body()).path("result").asText();
    assertTrue(thread.startsWith("vexor-http"), thread);
  }
}
