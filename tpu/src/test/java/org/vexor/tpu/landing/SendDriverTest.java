package org.vexor.tpu.landing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.vexor.solana.Signature;
import org.vexor.tpu.history.Stage;
import org.vexor.tpu.leader.LeaderProblem;

final class SendDriverTest extends SendTransactionFixture {
  SendDriverTest() {
    newestShredSlot = slot;
  }

  /// Runs both cycles for some slots, and returns how often a method was requested.
  private int requests(String method, int slots, boolean hasShreds) {
    requestedMethods.clear();
    for (int i = 0; i < 2 * slots; i++) {
      slot += i % 2;
      nowNs += SLOT_NS / 2;
      newestShredSlot = hasShreds ? slot : newestShredSlot;
      int _ = driver.doWork();
      driver.pollRpc();
    }
    return Collections.frequency(requestedMethods, method);
  }

  @Test
  void asksForTheSlotOnlyWhileNoShredsArrive() {
    assertEquals(0, requests("getSlot", 20, true));
    assertEquals(slot, service.plan().estimate().orElseThrow().slot());
    assertEquals(0, requests("getSlot", 3, false));
    assertEquals(10, requests("getSlot", 10, false), 1);
  }

  @Test
  void asksForAddressesButNotForEachSlotWhileGossipLacksALeader() {
    isLeaderInGossip = false;
    assertEquals(1, requests("getClusterNodes", 4, true));
    assertEquals(0, requests("getSlot", 20, true));
  }

  @Test
  void pollsStatusesOncePerSlotAndAfterEachNotification() {
    submit(newRequest());
    assertEquals(10, requests("getSignatureStatuses", 10, true));
    submit(newRequest());
    requestedMethods.clear();
    driver.onSlot(slot + 1);
    driver.pollRpc();
    assertEquals(List.of("getSignatureStatuses"), requestedMethods);
    assertEquals(1, driver.doWork());
  }

  @Test
  void notificationsReplacePollingOfTheSlot() {
    int _ = requests("getSlot", 12, false);
    driver.onSlot(slot);
    assertEquals(0, requests("getSlot", 7, false));
    assertTrue(requests("getSlot", 3, false) > 0);
  }

  @Test
  void reportsFailuresUntilTheyEnd() {
    isRpcDown = true;
    int _ = requests("", 4, true);
    assertEquals(Optional.empty(), driver.rpcFailure(), "nothing was needed");
    int _ = requests("", 12, false);
    assertTrue(driver.rpcFailure().isPresent());
    assertTrue(log.getFirst().contains("no new slot"), log.toString());
    int _ = requests("", 8, true);
    assertEquals(Optional.empty(), driver.rpcFailure());
    submit(newRequest());
    ownTroubles.add(new LeaderProblem.NoFeed("closed"));
    int _ = requests("", 1, true);
    assertTrue(driver.rpcFailure().isPresent());
    assertTrue(log.getLast().endsWith("closed"), log.toString());
  }

  @Test
  void readsTheNewestShredOncePerTick() {
    int _ = requests("", 1, true);
    newestShredSlot = slot + 1;
    nowNs += 99_000_000;
    assertEquals(0, driver.doWork());
    assertEquals(slot, service.plan().estimate().orElseThrow().earliest());
    nowNs += 1_000_000;
    assertEquals(0, driver.doWork());
    assertEquals(slot + 1, service.plan().estimate().orElseThrow().earliest());
  }

  @Test
  void passesOnBlockhashesSoThatRetriesEndByBlockCount() {
    for (int i = 0; i <= 151; i++) {
      driver.complete(slot - 151 + i, slot - 152 + i, Optional.of(hash(1 + i)), List.of());
    }
    assertEquals(152, driver.doWork());
    Signature expired = submit(newRequest());
    Signature valid = submit(newRequest());
    advanceSlots(10);
    assertEquals(1, sendSlots(expired).size());
    assertEquals(2, sendSlots(valid).size());
  }

  @Test
  void appliesBlocksInItsOwnCycleAndCountsThoseThatDoNotFit() {
    Signature first = submit(newRequest());
    Signature second = submit(newRequest());
    driver.complete(slot, slot - 1, Optional.of(hash(9)), List.of(first));
    driver.complete(slot + 1, slot - 1, Optional.empty(), List.of(second));
    driver.onFinalized(slot + 1, slot - 1);
    assertEquals(Optional.empty(), story(second).inclusion());
    assertEquals(3, driver.doWork());
    assertEquals(List.of(slot), story(first).dropped());
    assertEquals(Stage.SEEN, story(second).stage());

    for (int i = 0; i < 257; i++) {
      driver.refresh();
    }
    assertEquals(1, driver.droppedEvents());
  }
}
