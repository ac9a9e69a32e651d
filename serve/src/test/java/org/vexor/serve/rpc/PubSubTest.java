package org.vexor.serve.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.vexor.serve.rpc.PubSubFixture.error;
import static org.vexor.serve.rpc.PubSubFixture.json;
import static org.vexor.serve.rpc.PubSubFixture.notification;
import static org.vexor.serve.rpc.PubSubFixture.request;
import static org.vexor.serve.rpc.PubSubFixture.result;
import static org.vexor.serve.rpc.PubSubFixture.signature;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.serve.http.HttpLimits;
import org.vexor.serve.http.Refusals;
import org.vexor.serve.rpc.PubSubFixture.Client;
import org.vexor.solana.Signature;

/// Tests the handling of messages, batches, retries and limits.
final class PubSubTest {
  private static final String ROOT = "rootSubscribe";

  private final PubSubFixture proxy = PubSubFixture.connected();
  private final Client client = proxy.client();

  private static String batch(List<String> elements) {
    return "[" + String.join(",", elements) + "]";
  }

  @Test
  void leavesAllOtherMessagesToTheDispatcher() {
    proxy.otherResponse = Optional.of("response");
    List<String> messages =
        List.of(
            request(1, "getSlot", "[]"),
            "{'method':'rootSubscribe'}",
            "{'id':[],'method':'rootSubscribe'}",
            request(1, ROOT, "[]") + "trailing",
            request(1, ROOT, "[".repeat(32) + "]".repeat(32)),
            "[]",
            "",
            "[0," + String.join(",", Collections.nCopies(100, request(1, ROOT, "[]"))) + "]");
    messages.forEach(client::sendText);
    assertEquals(messages.stream().map(PubSubFixture::json).toList(), proxy.otherRequests);
    assertEquals(Collections.nCopies(messages.size(), "response"), client.take());
    assertTrue(proxy.toUpstream.isEmpty());
  }

  @Test
  void aBatchIsAnsweredInOrderAndBeforeItsNotifications() {
    proxy.otherResponse = Optional.of("[\"other\"]");
    client.sendText(
        batch(
            List.of(
                request(1, "slotSubscribe", "[]"),
                request(1, "getSlot", "[]"),
                request(1, ROOT, "[]"))));
    String slow = proxy.toUpstream.remove();
    proxy.publish("root", "7");
    assertEquals(List.of(), client.take());
    proxy.toUpstream.add(slow);
    proxy.publish("root", "8");
    assertEquals(
        List.of(
            batch(List.of(result(2), result(1), "\"other\"")),
            notification("root", "7", 1),
            notification("root", "8", 1)),
        client.take());
    assertEquals(List.of(json(batch(List.of(request(1, "getSlot", "[]"))))), proxy.otherRequests);
  }

  @Test
  void acceptsAFullBatchAndANullId() {
    client.sendText(batch(Collections.nCopies(100, request(1, ROOT, "[]"))));
    client.sendText("{'id':null,'method':'rootSubscribe','params':null}");
    proxy.flush();
    assertEquals(
        List.of(
            batch(Collections.nCopies(100, result(1))),
            json("{'jsonrpc':'2.0','result':1,'id':null}")),
        client.take());
    assertEquals(List.of(), proxy.otherRequests);
    assertEquals(1, proxy.subscribers.status().subscriptions());
  }

  @Test
  void closesAClientWhoseHeldMessagesExceedItsBuffer() {
    int half = (int) HttpLimits.DEFAULT.clientBufferBytes() / 2;
    proxy.otherResponse = Optional.of("[" + "1".repeat(half) + "]");
    String message = batch(List.of(request(1, ROOT, "[]"), "0"));
    client.sendText(message);
    client.sendText(message);
    assertEquals(List.of(), client.take());
    client.sendText(message);
    assertEquals(List.of("closed"), client.take());

    Client other = proxy.client();
    other.sendText(
        batch(List.of(request(1, "slotSubscribe", "[]"), request(1, "voteSubscribe", "[]"))));
    proxy.toUpstream.removeIf(text -> text.contains("vote"));
    proxy.publish("slot", "'" + "x".repeat(half) + "'");
    assertEquals(List.of(), other.take());
    proxy.publish("slot", "'" + "x".repeat(half) + "'");
    assertEquals(List.of("closed"), other.take());
    assertEquals(2, proxy.refusals.count(Refusals.Limit.CLIENT_BUFFER));
    assertEquals(0, proxy.subscribers.status().subscriptions());
  }

  @Test
  void aClientCannotEndTheSubscriptionOfAnother() {
    client.subscribe(ROOT, "[]");
    assertEquals(
        List.of(error(-32602, "Invalid subscription id.")),
        proxy.client().call("rootUnsubscribe", "[1]"));
    assertEquals(
        List.of(error(-32602, "Invalid subscription id.")), client.call("rootUnsubscribe", "[0]"));
    assertEquals(1, proxy.node.subscriptionCount());
  }

  @Test
  void delaysOnlyTheRepetitionOfARefusedRequest() {
    proxy.fail(false);
    assertEquals(1, client.call(ROOT, "[]").size());
    assertEquals(List.of(), client.call(ROOT, "[]"));
    assertEquals(1, client.call("slotSubscribe", "[]").size());
    assertEquals(List.of(), client.call(ROOT, "[]"));
    assertEquals(1, client.subscribe("signatureSubscribe", "['" + signature(1) + "']"));
    proxy.open();
    proxy.advance(Duration.ofMillis(999));
    proxy.flush();
    assertEquals(List.of(), client.take());
    proxy.advance(Duration.ofMillis(1));
    proxy.flush();
    assertEquals(List.of(result(2), result(2)), client.take());
    assertEquals(2, client.subscribe(ROOT, "[]"));
  }

  @Test
  void aDelayedRequestEndsWithItsClient() {
    for (boolean isTooLate : List.of(false, true)) {
      proxy.ignoresCancellation = isTooLate;
      Client leaving = proxy.client();
      leaving.call("unknownSubscribe", "[]");
      proxy.advance(UpstreamFeed.SUBSCRIBE_TIMEOUT);
      leaving.start("unknownSubscribe", "[]");
      leaving.disconnect();
      leaving.start(ROOT, "[]");
      assertEquals(isTooLate ? 1 : 0, proxy.timerCount());
      proxy.advance(Subscribers.RETRY_DELAY);
      assertTrue(proxy.toUpstream.isEmpty());
    }
  }

  @Test
  void remembersABoundedNumberOfRefusals() {
    proxy.fail(false);
    for (int i = 0; i <= PubSubClient.MAX_SUBSCRIPTIONS; i++) {
      assertEquals(1, client.call(ROOT, "[" + i + "]").size());
    }
    assertEquals(1, client.call(ROOT, "[0]").size());
  }

  @Test
  void limitsSubscriptionsPerClientAndInTotalButStillConfirms() {
    List<String> refusal =
        List.of(
            error(
                -32603, "too many subscriptions: the limit is 1000 per client and 20000 in total"));
    List<Client> clients = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      clients.add(proxy.client());
      for (int j = 0; j < 1_000; j++) {
        clients.getLast().start(ROOT, "[]");
      }
      assertEquals(List.of(), clients.getLast().take());
      clients.getLast().start(ROOT, "[]");
      assertEquals(refusal, clients.getLast().take());
    }
    assertEquals(20, proxy.refusals.count(Refusals.Limit.SUBSCRIPTIONS));
    clients.getFirst().start("signatureSubscribe", "['" + signature(1) + "']");
    assertEquals(List.of(result(1)), clients.getFirst().take());
    assertEquals(20_001, proxy.subscribers.status().subscriptions());
    clients.forEach(Client::disconnect);
    assertEquals(2, client.subscribe(ROOT, "[]"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void atTheTotalLimitAClientWithFarFewerSubscriptionsEvictsOnlyForASignature(boolean isSignature) {
    String method = isSignature ? "signatureSubscribe" : ROOT;
    var count = new AtomicInteger();
    Supplier<String> params =
        () ->
            isSignature
                ? "['%s']"
                    .formatted(
                        Signature.of(
                            ByteBuffer.allocate(Signature.LENGTH)
                                .putInt(count.incrementAndGet())
                                .array()))
                : "[]";
    Client leaking = proxy.client();
    for (int i = 0; i < 1_000; i++) {
      leaking.start(method, params.get());
    }
    Client last = client;
    for (int i = 0; i < 19_000; i++) {
      last = i % 500 == 0 ? proxy.client() : last;
      last.start(method, params.get());
    }
    var _ = last.take();
    last.start(method, params.get());
    assertEquals(
        List.of(
            error(
                -32603, "too many subscriptions: the limit is 1000 per client and 20000 in total")),
        last.take());
    client.start(method, params.get());
    assertEquals(isSignature, leaking.take().contains(PubSubClient.EVICTED));
    assertEquals(isSignature ? 19_001 : 20_000, proxy.subscribers.status().subscriptions());
    assertTrue(proxy.refusals.problem().orElseThrow().reason().contains("one client has 1000"));
  }

  @Test
  void aSourceWithoutAnUpstreamNodeServesSlots() {
    var localnet = new PubSubFixture(false);
    Client local = localnet.client();
    assertEquals(1, local.subscribe("slotSubscribe", "[]"));
    for (long slot : new long[] {40, 40, 39}) {
      localnet.subscribers.onSlot(new SlotNotification(slot, slot - 2, 8));
    }
    assertEquals(
        List.of(notification("slot", "{'parent':38,'root':8,'slot':40}", 1), result(true)),
        local.call("slotUnsubscribe", "[1]"));
    localnet.subscribers.onSlot(new SlotNotification(41, 40, 8));
    assertEquals(List.of(error(-32601, "Method not found")), local.call(ROOT, "[]"));
  }

  @Test
  void longSubscriptionsCountSeveralTimesInTheTotal() {
    String params = "['" + "a".repeat(7 * PubSubClient.TOPIC_CHARS) + "']";
    List<Client> clients = List.of(proxy.client(), proxy.client(), proxy.client());
    int fitting = PubSubClient.MAX_TOTAL_SUBSCRIPTIONS / 8;
    for (int i = 0; i <= fitting; i++) {
      clients.get(i % 3).start(ROOT, params);
    }
    assertEquals(fitting, proxy.subscribers.status().subscriptions());
    clients.getFirst().disconnect();
    client.start(ROOT, params);
    assertEquals(1, proxy.refusals.count(Refusals.Limit.SUBSCRIPTIONS));
  }
}
