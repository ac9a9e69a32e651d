package org.vexor.serve.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.serve.rpc.PubSubFixture.Client;

final class UpstreamProbeTest {
  private static final long SLOT_NS = 400_000_000;
  private static final int SILENT_SLOTS = 26;

  private final PubSubFixture proxy = PubSubFixture.connected();
  private final Client client = proxy.client();
  private long nowNs;
  private long slot;

  private void run(int steps, boolean advances) {
    for (int i = 0; i < steps; i++) {
      slot += advances ? 1 : 0;
      nowNs += SLOT_NS;
      proxy.subscribers.checkUpstream(nowNs, slot);
    }
  }

  private void subscribeAndAwaitProbe() {
    client.subscribe("accountSubscribe", "['A']");
    run(SILENT_SLOTS, true);
    proxy.flush();
    assertEquals(List.of("accountSubscribe", "slotSubscribe"), proxy.node.methods());
  }

  @Test
  void anIdleNodeAndABusyConnectionNeedNoProbe() {
    run(1_000, true);
    client.subscribe("rootSubscribe", "[]");
    for (int i = 0; i < 10; i++) {
      proxy.publish("root", "7");
      run(SILENT_SLOTS - 2, true);
    }
    proxy.flush();
    assertEquals(List.of("rootSubscribe"), proxy.node.methods());
  }

  @Test
  void aProbeEndsWithItsFirstNotification() {
    subscribeAndAwaitProbe();
    proxy.publish("slot", "{'slot':7}");
    run(1, true);
    proxy.flush();
    assertEquals("slotUnsubscribe", proxy.node.methods().getLast());
    assertEquals(List.of(), client.take());
  }

  @Test
  void aSilentConnectionIsReplacedUnlessTheClusterHasHalted() {
    subscribeAndAwaitProbe();
    run(1_000, false);
    assertEquals(List.of(), proxy.disconnects);
    assertEquals(Optional.empty(), proxy.failure);

    run(UpstreamProbe.MAX_SILENT_SLOTS, true);
    assertEquals(List.of("it grants subscriptions, but sends no notifications"), proxy.disconnects);
    assertTrue(proxy.failure.isPresent());
  }

  @ParameterizedTest
  @CsvSource({"7429, true", "-32601, false"})
  void aRefusalIsAFailureUnlessSlotsAreUnsupported(int code, boolean fails) {
    String refusal = "'error':{'code':%d,'message':'refused'}".formatted(code);
    client.start("accountSubscribe", "['A']");
    proxy.respond(refusal);
    assertEquals(Optional.empty(), proxy.failure);
    run(SILENT_SLOTS, true);
    proxy.respond(refusal);
    assertEquals(fails, proxy.failure.isPresent());
    assertEquals(List.of(), proxy.disconnects);
  }

  @ParameterizedTest
  @ValueSource(ints = {UpstreamFeed.RESERVATION_THRESHOLD + 1, 50, 100})
  void clientsCannotTakeTheSubscriptionOfTheProbe(int limit) {
    proxy.node.limit(limit);
    for (int round = 0; round < 3; round++) {
      requestAccounts(round * 200, limit + 5);
      run(SILENT_SLOTS, true);
      proxy.publish("slot", "{'slot':7}");
      assertEquals(Optional.empty(), proxy.failure);
      run(1, true);
      proxy.flush();
      assertEquals("accountSubscribe", proxy.node.methods().getLast());
      assertEquals(limit, proxy.node.subscriptionCount(), "the reservation is renewed at once");
    }
    assertEquals(List.of(), proxy.disconnects);
  }

  @Test
  void theReservationEndsAfterTheLastClient() {
    requestAccounts(0, 20);
    client.disconnect();
    run(SILENT_SLOTS, true);
    proxy.publish("slot", "{'slot':7}");
    run(1_000, true);
    proxy.flush();
    assertEquals(0, proxy.node.subscriptionCount());
    assertEquals(1, proxy.node.methods().stream().filter("slotSubscribe"::equals).count());
  }

  @Test
  void aSilentProviderThatRefusesHasFailedAtAnyNumberOfSubscriptions() {
    requestAccounts(0, 150);
    proxy.node.limit(0);
    run(SILENT_SLOTS, true);
    proxy.flush();
    assertEquals(Optional.of("too many subscriptions"), proxy.failure);

    proxy.node.limit(1_000);
    run(SILENT_SLOTS, true);
    proxy.flush();
    run(1_000, false);
    assertTrue(proxy.failure.isPresent(), "a halt does not end the failure");
  }

  private void requestAccounts(int first, int count) {
    for (int i = first; i < first + count; i++) {
      client.start("accountSubscribe", "['A%d']".formatted(i));
    }
    proxy.flush();
  }
}
