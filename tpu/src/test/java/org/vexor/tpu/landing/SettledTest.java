package org.vexor.tpu.landing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.vexor.solana.Signature;
import org.vexor.tpu.history.Stage;
import org.vexor.tpu.history.TransactionOutcome;
import org.vexor.tpu.history.TransactionStory;

/// Tests that each sent transaction is reported once, with its final outcome.
final class SettledTest extends SendTransactionFixture {
  @Test
  void aLandedTransactionIsReportedAtFinality() {
    Signature signature = submit(newRequest());
    long includedSlot = slot;
    recentStatuses.put(signature, status(includedSlot, "confirmed"));
    advanceSlots(4);
    assertEquals(List.of(), settled);
    recentStatuses.put(signature, status(includedSlot, "finalized"));
    advanceSlots(8);
    service.close();
    assertEquals(List.of(story(signature)), settled);
    assertEquals(
        new TransactionOutcome.Succeeded(includedSlot, "finalized"), settled.getFirst().outcome());
  }

  @Test
  void anExpiredTransactionIsReportedAsExpired() {
    Signature signature = submit(newRequest());
    advanceSlots(10);
    isBlockhashValid = _ -> false;
    advanceSlots(200);
    assertEquals(List.of(story(signature)), settled);
    assertInstanceOf(TransactionOutcome.Expired.class, settled.getFirst().outcome());
  }

  @Test
  void anOutageDoesNotEndATransaction() {
    Signature signature = submit(newRequest());
    long includedSlot = slot;
    isRpcDown = true;
    advanceSlots(400);
    assertInstanceOf(TransactionOutcome.Unknown.class, outcome(signature));
    recentStatuses.put(signature, status(includedSlot, "finalized"));
    isRpcDown = false;
    advanceSlots(100);
    assertEquals(
        List.of(new TransactionOutcome.Succeeded(includedSlot, "finalized")),
        settled.stream().map(TransactionStory::outcome).toList());
  }

  @Test
  void aFloodThatOverflowsThePoolAndTheHistoryLosesNoReport() {
    List<Signature> signatures = new ArrayList<>();
    for (int i = 0; i < 3_000; i++) {
      signatures.add(submit(newRequest()));
    }
    Signature first = signatures.getFirst();
    assertEquals(Stage.QUEUED, story(first).stage());
    recentStatuses.put(first, status(slot, "finalized"));
    advanceSlots(2);
    assertEquals(first, settled.getLast().signature());
    assertEquals(
        new TransactionOutcome.Succeeded(slot - 2, "finalized"), settled.getLast().outcome());
    service.close();
    assertEquals(signatures.size(), settled.size());
    assertEquals(
        Set.copyOf(signatures),
        settled.stream().map(TransactionStory::signature).collect(Collectors.toSet()));
  }
}
