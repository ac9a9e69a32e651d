package org.vexor.serve.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.vexor.serve.rpc.PubSubClient.INTERRUPTED;
import static org.vexor.serve.rpc.PubSubFixture.UNAVAILABLE;
import static org.vexor.serve.rpc.PubSubFixture.error;
import static org.vexor.serve.rpc.PubSubFixture.json;
import static org.vexor.serve.rpc.PubSubFixture.notification;
import static org.vexor.serve.rpc.PubSubFixture.request;
import static org.vexor.serve.rpc.PubSubFixture.result;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.serve.http.Refusals;
import org.vexor.serve.http.SocketClient;
import org.vexor.serve.rpc.PubSubFixture.Client;

/// Tests the subscriptions that the proxy forwards.
final class UpstreamFeedTest {
  private static final String ACCOUNT = "accountSubscribe";
  private static final String PLAIN = "['A']";
  private static final String SPELLED_OUT = "['A',{'commitment':'finalized'}]";

  private final PubSubFixture proxy = PubSubFixture.connected();
  private final Client first = proxy.client();
  private final Client second = proxy.client();

  @Test
  void forwardsRequestsAndNotificationsUnchanged() {
    first.start("futureSubscribe", "{'any':[18446744073709551615]}");
    first.sendText("{'id':'x','method':'slotSubscribe'}");
    assertEquals(
        List.of(
            json(request(1, "futureSubscribe", "{'any':[18446744073709551615]}")),
            json("{'jsonrpc':'2.0','id':2,'method':'slotSubscribe'}")),
        List.copyOf(proxy.toUpstream));
    proxy.respond("'result':'0xab'");
    proxy.subscribers.onUpstreamMessage(
        json(
            "{'method':'futureNotification','params':{'result':{'value':{'n':18446744073709551615}},'subscription':'0xab'}}"));
    assertEquals(
        List.of(result(1), notification("future", "{'value':{'n':18446744073709551615}}", 1)),
        first.take());

    proxy.toUpstream.clear();
    first.start("futureUnsubscribe", "[1]");
    assertEquals(List.of(result(true)), first.take());
    assertEquals(json(request(3, "futureUnsubscribe", "['0xab']")), proxy.toUpstream.remove());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'params':{'result':['A...A'],'subscription':%s}}",
        "{'params':{'subscription': %s, 'result':['A...A']}}"
      })
  void anOversizedNotificationEndsOnlyItsSubscription(String excerpt) {
    first.start(ACCOUNT, "['large']");
    proxy.respond("'result':77");
    second.subscribe(ACCOUNT, PLAIN);
    assertFalse(proxy.subscribers.onOversizedUpstreamMessage(json("{'subscription':77...A']}}")));
    for (int i = 0; i < 2; i++) {
      assertTrue(proxy.subscribers.onOversizedUpstreamMessage(json(excerpt.formatted(77))));
    }
    assertEquals(List.of(result(1), Subscribers.OVERSIZED), first.take());
    assertEquals(
        List.of(json(request(3, "accountUnsubscribe", "[77]"))), List.copyOf(proxy.toUpstream));
    proxy.publish("account", "7");
    assertEquals(List.of(notification("account", "7", 2)), second.take());
    assertEquals(List.of(), proxy.disconnects);
  }

  @Test
  void onlyASubscriptionProtectsItsConnection() {
    var calls = new AtomicInteger();
    var socket =
        new SocketClient() {
          @Override
          public void send(String text) {}

          @Override
          public void close() {}

          @Override
          public void beginCall() {
            calls.incrementAndGet();
          }

          @Override
          public void endCall() {
            calls.decrementAndGet();
          }
        };
    var pubSub = new PubSub(proxy.subscribers, _ -> Optional.empty());
    proxy.subscribers.add(socket);
    pubSub.onMessage(socket, json(request(1, ACCOUNT, PLAIN)));
    proxy.flush();
    assertEquals(1, calls.get());
    pubSub.onMessage(socket, json(request(2, "accountUnsubscribe", "[1]")));
    assertEquals(0, calls.get());
  }

  @Test
  void equalTopicsShareOneRequest() {
    first.start(ACCOUNT, PLAIN);
    second.start(ACCOUNT, PLAIN);
    proxy.flush();
    Client third = proxy.client();
    assertEquals(3, third.subscribe(ACCOUNT, PLAIN));
    first.disconnect();
    proxy.publish("account", "7");
    assertEquals(List.of(result(1)), first.take());
    assertEquals(List.of(result(2), notification("account", "7", 2)), second.take());
    assertEquals(List.of(notification("account", "7", 3)), third.take());
    assertEquals(List.of(ACCOUNT), proxy.node.methods());
    assertEquals(new Subscribers.Status(2, 1, 0, Optional.empty()), proxy.subscribers.status());
    assertEquals(0, proxy.timerCount());
  }

  @Test
  void anIdIsUnsubscribedWithItsLastTopic() {
    first.subscribe(ACCOUNT, PLAIN);
    second.subscribe(ACCOUNT, SPELLED_OUT);
    proxy.publish("account", "7");
    assertEquals(
        List.of(notification("account", "7", 1), result(true)),
        first.call("accountUnsubscribe", "[1]"));
    proxy.publish("account", "8");
    assertEquals(List.of(), first.take());
    assertEquals(
        List.of(notification("account", "7", 2), notification("account", "8", 2)), second.take());
    second.disconnect();
    proxy.node.publish("account", "9");
    proxy.flush();
    assertEquals(List.of(), second.take());
    assertEquals(List.of(ACCOUNT, ACCOUNT, "accountUnsubscribe"), proxy.node.methods());
    assertEquals(new Subscribers.Status(0, 0, 0, Optional.empty()), proxy.subscribers.status());
  }

  @Test
  void aTopicSurvivesTheUnsubscribeThatCrossesItsRequest() {
    first.subscribe(ACCOUNT, PLAIN);
    second.start(ACCOUNT, SPELLED_OUT);
    first.disconnect();
    proxy.publish("account", "7");
    assertEquals(List.of(result(2), notification("account", "7", 2)), second.take());
  }

  @Test
  void aCrossedRequestIsNotRepeatedWithoutListeners() {
    first.subscribe(ACCOUNT, PLAIN);
    second.start(ACCOUNT, SPELLED_OUT);
    first.disconnect();
    second.disconnect();
    proxy.flush();
    assertEquals(List.of(ACCOUNT, ACCOUNT, "accountUnsubscribe"), proxy.node.methods());
  }

  @Test
  void aSlowSubscriptionDelaysNoOtherAndTimesOut() {
    first.start(ACCOUNT, PLAIN);
    String slow = proxy.toUpstream.remove();
    assertEquals(1, first.subscribe("rootSubscribe", "[]"));
    proxy.advance(Duration.ofMillis(9_999));
    assertEquals(List.of(), first.take());
    proxy.advance(Duration.ofMillis(1));
    assertEquals(List.of(error(-32603, UNAVAILABLE + "no response in 10 s")), first.take());

    proxy.toUpstream.add(slow);
    proxy.flush();
    assertEquals("accountUnsubscribe", proxy.node.methods().getLast());
    assertEquals(new Subscribers.Status(1, 1, 0, Optional.empty()), proxy.subscribers.status());
  }

  @Test
  void aLateTimerDoesNotEndAGrantedSubscription() {
    proxy.ignoresCancellation = true;
    first.subscribe(ACCOUNT, PLAIN);
    proxy.advance(UpstreamFeed.SUBSCRIBE_TIMEOUT);
    proxy.publish("account", "7");
    assertEquals(List.of(notification("account", "7", 1)), first.take());
  }

  @Test
  void passesOnErrorsWithoutSecrets() {
    first.start(ACCOUNT, PLAIN);
    proxy.respond("'error':{'code':-5,'message':'bad SECRET','data':['SECRET']}");
    second.start(ACCOUNT, PLAIN);
    proxy.respond("'result':null");
    assertEquals(
        List.of(
            json(
                "{'jsonrpc':'2.0','error':{'code':-5,'message':'bad ...','data':['...']},'id':1}")),
        first.take());
    assertEquals(
        List.of(
            error(-32603, UNAVAILABLE + "the response has neither a subscription ID nor an error")),
        second.take());
    assertEquals(0, proxy.timerCount());
    assertEquals(0, proxy.subscribers.status().subscriptions());
  }

  @Test
  void refusesAtOnceDuringAnOutage() {
    first.start(ACCOUNT, PLAIN);
    proxy.fail(false);
    second.start(ACCOUNT, SPELLED_OUT);
    assertEquals(List.of(error(-32603, UNAVAILABLE + "lost")), first.take());
    assertEquals(List.of(error(-32603, UNAVAILABLE + "lost")), second.take());
    proxy.open();
    assertEquals(List.of(), List.copyOf(proxy.toUpstream));
    assertEquals(1, second.subscribe(ACCOUNT, PLAIN));
  }

  @Test
  void waitsForTheFirstConnectionAndForAFailover() {
    var starting = new PubSubFixture(true);
    Client client = starting.client();
    client.start(ACCOUNT, PLAIN);
    assertTrue(starting.toUpstream.isEmpty());
    starting.open();
    starting.fail(true);
    client.start("rootSubscribe", "[]");
    assertTrue(starting.toUpstream.isEmpty());
    starting.open();
    starting.flush();
    assertEquals(List.of(result(1), result(2)), client.take());
  }

  @Test
  void closesTheClientsThatMayHaveMissedNotifications() {
    first.subscribe(ACCOUNT, PLAIN);
    first.subscribe("rootSubscribe", "[]");
    first.start("slotSubscribe", "[]");
    proxy.fail(true);
    assertEquals(List.of(INTERRUPTED), first.take());
    assertEquals(List.of(), first.call(ACCOUNT, PLAIN));
    assertEquals(List.of(), second.take());
    assertEquals(new Subscribers.Status(0, 0, 1, Optional.empty()), proxy.subscribers.status());
    assertEquals(0, proxy.timerCount());
    assertTrue(INTERRUPTED.getBytes(StandardCharsets.UTF_8).length <= 123, "RFC 6455 §5.5");
  }

  @Test
  void ignoresTheResponsesAndIdsOfAnEarlierConnection() {
    first.subscribe(ACCOUNT, PLAIN);
    second.start("rootSubscribe", "[]");
    first.disconnect();
    proxy.fail(true);
    proxy.open();
    proxy.subscribers.onUpstreamMessage(json("{'id':2,'result':5}"));
    assertEquals(List.of(), second.take());
    proxy.respond("'result':100");
    assertEquals(List.of(result(2)), second.take());
  }

  @Test
  void closesTheClientsOfASubscriptionThatTheNodeEnds() {
    first.subscribe(ACCOUNT, PLAIN);
    second.subscribe("rootSubscribe", "[]");
    proxy.subscribers.onUpstreamMessage(
        json("{'method':'accountNotification','params':{'error':'lagged','subscription':100}}"));
    assertEquals(List.of(INTERRUPTED), first.take());
    assertEquals(List.of(), second.take());
    assertEquals(List.of(), List.copyOf(proxy.toUpstream));
  }

  @Test
  void neverSendsARequestThatWouldBreakTheSharedConnection() {
    String tooLong = error(-32600, "the subscription request exceeds the limit of 4096 bytes");
    String filler = "x".repeat(4_096 - request(1, ACCOUNT, "['']").length());
    assertEquals(1, first.subscribe(ACCOUNT, "['" + filler + "']"));
    assertEquals(List.of(tooLong), first.call(ACCOUNT, "['é" + filler.substring(1) + "']"));
    assertEquals(1, proxy.refusals.count(Refusals.Limit.MESSAGE_SIZE));
    // This one exceeds the limit only with the `jsonrpc` member that the proxy adds.
    first.sendText("{'id':1,'method':'accountSubscribe','params':['y" + filler + "']}");
    assertEquals(List.of(tooLong), first.take());
    assertEquals(List.of(error(-32600, "Invalid request")), first.call(ACCOUNT, "['\\ud800']"));
    assertEquals(List.of(ACCOUNT), proxy.node.methods());
  }

  @Test
  void reportsAFullQueueAndInvalidJson() {
    first.subscribe(ACCOUNT, PLAIN);
    proxy.isQueueFull = true;
    assertEquals(
        List.of(error(-32603, UNAVAILABLE + "the connection has failed or its send queue is full")),
        second.call("rootSubscribe", "[]"));
    first.disconnect();
    proxy.subscribers.onUpstreamMessage("<html>");
    assertEquals(
        List.of("the send queue is full", "a message is not valid JSON"), proxy.disconnects);
  }

  @Test
  void forgetsTheOldestOfTooManyUnansweredRequests() {
    first.start(ACCOUNT, PLAIN);
    second.start(ACCOUNT, "['B']");
    for (int i = 1; i < UpstreamFeed.MAX_PENDING_REQUESTS; i++) {
      Client client = proxy.client();
      client.sendText("{'id':1,'method':'rootSubscribe'}");
      client.disconnect();
    }
    assertEquals(2, proxy.timerCount());
    proxy.respond("'result':5");
    proxy.respond("'result':6");
    assertEquals(List.of(), first.take());
    assertEquals(List.of(result(1)), second.take());
  }
}
