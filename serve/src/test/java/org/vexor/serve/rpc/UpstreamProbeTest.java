package org.vexor.serve.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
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
  @CsvSource({"100, 7429, false", "1, 7429, true", "0, 7429, true", "0, -32601, false"})
  void aRefusalIsAFailureUnlessALimitExplainsIt(int granted, int code, boolean fails) {
    String refusal = "'error':{'code':%d,'message':'refused'}".formatted(code);
    for (int i = 0; i <= granted; i++) {
      client.start("accountSubscribe", "['A%d']".formatted(i));
      proxy.respond(i < granted ? "'result':" + i : refusal);
    }
    assertEquals(Optional.empty(), proxy.failure);
    run(SILENT_SLOTS, true);
    proxy.respond(refusal);
    assertEquals(fails, proxy.failure.isPresent());
    assertEquals(List.of(), proxy.disconnects);
  }

  @Test
  void aRefusalBelowAnEarlierNumberOfSubscriptionsIsAFailure() {
    for (int i = 0; i < UpstreamFeed.LOWEST_PROVIDER_LIMIT; i++) {
      client.subscribe("accountSubscribe", "['A%d']".formatted(i));
    }
    run(SILENT_SLOTS, true);
    proxy.publish("slot", "{'slot':7}");
    run(1, true);
    proxy.flush();

    run(SILENT_SLOTS, true);
    proxy.respond("'error':{'code':7429,'message':'quota exceeded'}");
    assertEquals(Optional.of("quota exceeded"), proxy.failure);

    run(SILENT_SLOTS, true);
    proxy.flush();
    run(1_000, false);
    assertEquals(Optional.of("quota exceeded"), proxy.failure, "a halt does not end the failure");
  }
}
