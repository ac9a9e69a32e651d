package org.vexor.serve.rpc.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.vexor.serve.http.HttpCall;
import org.vexor.serve.http.HttpPort;
import org.vexor.serve.http.HttpSite;
import org.vexor.serve.http.SocketClient;
import org.vexor.serve.http.SocketListener;
import org.vexor.solana.rpc.RpcException;
import org.vexor.solana.rpc.RpcUrl;

/// Tests [UpstreamFeed] against a fake upstream node. That node refuses `unsupportedSubscribe` and
/// the next `remainingRefusals` requests, withholds its response to `slowSubscribe`, and confirms
/// all other subscriptions with the ID 7.
final class UpstreamFeedTest {
  private static final int MAX_REFUSALS = 3;
  private static final JsonNode PARAMS = JsonNodeFactory.instance.arrayNode().add("key");

  private final JsonMapper mapper = new JsonMapper();
  private final BlockingQueue<String> requestedMethods = new LinkedBlockingQueue<>();
  private final Queue<SocketClient> clients = new ConcurrentLinkedQueue<>();
  private final BlockingQueue<String> notifications = new LinkedBlockingQueue<>();
  private final BlockingQueue<String> withheldResponses = new LinkedBlockingQueue<>();
  private final BlockingQueue<String> failures = new LinkedBlockingQueue<>();
  private final AtomicInteger remainingRefusals = new AtomicInteger();
  private final HttpPort upstream;
  private final UpstreamFeed feed;

  UpstreamFeedTest() throws IOException {
    upstream =
        HttpPort.start(
            new HttpSite().socket("/", new FakeUpstream()),
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    // The feed connects to the JSON-RPC port plus one, so give it the fake node's port minus one.
    feed =
        new UpstreamFeed(
            RpcUrl.parse("127.0.0.1:" + (upstream.address().getPort() - 1)), MAX_REFUSALS);
  }

  private final class FakeUpstream implements SocketListener {
    @Override
    public void onConnect(HttpCall call, SocketClient client) {
      clients.add(client);
    }

    @Override
    public void onMessage(SocketClient client, String text) {
      JsonNode request = parseJson(text);
      if (request.path("method").asText().equals("slowSubscribe")) {
        withheldResponses.add(responseTo(request));
      } else {
        client.send(responseTo(request));
      }
      // Record the method last, so that a test that waits for it finds the response sent or
      // withheld.
      requestedMethods.add(request.path("method").asText());
    }

    @Override
    public void onDisconnect(SocketClient client) {
      clients.remove(client);
    }
  }

  @AfterEach
  void close() {
    feed.close();
    upstream.close();
  }

  private JsonNode parseJson(String text) {
    try {
      return mapper.readTree(text);
    } catch (JacksonException e) {
      throw new IllegalArgumentException(text, e);
    }
  }

  private String responseTo(JsonNode request) {
    String outcome =
        request.path("method").asText().equals("unsupportedSubscribe")
                || remainingRefusals.getAndDecrement() > 0
            ? "\"error\":{\"code\":-32601,\"message\":\"Method not found\"}"
            : "\"result\":7";
    return "{\"jsonrpc\":\"2.0\",%s,\"id\":%d}".formatted(outcome, request.path("id").asLong());
  }

  private void sendNotification(int value) {
    clients.forEach(
        client ->
            client.send(
                "{\"method\":\"accountNotification\",\"params\":{\"result\":%d,\"subscription\":7}}"
                    .formatted(value)));
  }

  private void onNotification(String method, JsonNode result) {
    notifications.add(method + ' ' + result);
  }

  private static String takeNext(BlockingQueue<String> queue) throws InterruptedException {
    String text = queue.poll(2, TimeUnit.MINUTES);
    return text == null ? "timed out" : text;
  }

  @Test
  void mergesIdenticalSubscriptions() throws Exception {
    Runnable cancelFirst =
        feed.subscribe("accountSubscribe", PARAMS, this::onNotification, failures::add);
    Runnable cancelSecond =
        feed.subscribe("accountSubscribe", PARAMS, this::onNotification, failures::add);
    assertEquals("accountSubscribe", takeNext(requestedMethods));
    sendNotification(1);
    assertEquals("accountNotification 1", takeNext(notifications));
    assertEquals("accountNotification 1", takeNext(notifications));
    cancelFirst.run();
    sendNotification(2);
    assertEquals("accountNotification 2", takeNext(notifications));
    cancelSecond.run();
    assertEquals("accountUnsubscribe", takeNext(requestedMethods));
    assertTrue(notifications.isEmpty());
    assertEquals(1, clients.size());
  }

  @Test
  void cancelsASubscriptionThatIsConfirmedAfterItsListenerWasRemoved() throws Exception {
    var subscribeTask =
        new FutureTask<>(
            () -> feed.subscribe("slowSubscribe", PARAMS, this::onNotification, failures::add));
    Thread thread = Thread.ofPlatform().start(subscribeTask);
    assertEquals("slowSubscribe", takeNext(requestedMethods));
    thread.interrupt();
    assertThrows(ExecutionException.class, subscribeTask::get);
    clients.element().send(takeNext(withheldResponses));
    assertEquals("slowUnsubscribe", takeNext(requestedMethods));
  }

  @Test
  void resubscribesAfterReconnecting() throws Exception {
    feed.subscribe("accountSubscribe", PARAMS, this::onNotification, failures::add);
    assertEquals("accountSubscribe", takeNext(requestedMethods));
    SocketClient firstConnection = clients.remove();
    firstConnection.close();
    assertEquals("accountSubscribe", takeNext(requestedMethods));
    assertEquals(1, clients.size());
    sendNotification(3);
    assertEquals("accountNotification 3", takeNext(notifications));
  }

  @Test
  void retriesARefusedResubscription() throws Exception {
    feed.subscribe("accountSubscribe", PARAMS, this::onNotification, failures::add);
    assertEquals("accountSubscribe", takeNext(requestedMethods));
    remainingRefusals.set(2);
    clients.remove().close();
    for (int attempt = 1; attempt <= 3; attempt++) {
      assertEquals("accountSubscribe", takeNext(requestedMethods), "attempt " + attempt);
    }
    sendNotification(4);
    assertEquals("accountNotification 4", takeNext(notifications));
  }

  @Test
  void propagatesAnUpstreamError() {
    RpcException e =
        assertThrows(
            RpcException.class,
            () ->
                feed.subscribe(
                    "unsupportedSubscribe", PARAMS, this::onNotification, failures::add));
    assertEquals(-32601, e.code());
    assertEquals("Method not found", e.said());
  }

  @Test
  void failsASubscriptionAfterRepeatedRefusals() throws Exception {
    feed.subscribe("accountSubscribe", PARAMS, this::onNotification, failures::add);
    remainingRefusals.set(MAX_REFUSALS);
    clients.remove().close();
    assertEquals("the upstream RPC node refused to renew a subscription", takeNext(failures));
    // A later subscription must not be merged with the failed one.
    feed.subscribe("accountSubscribe", PARAMS, this::onNotification, failures::add);
    sendNotification(5);
    assertEquals("accountNotification 5", takeNext(notifications));
  }
}
