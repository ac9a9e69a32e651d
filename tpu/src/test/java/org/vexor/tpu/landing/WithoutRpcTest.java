package org.vexor.tpu.landing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.vexor.solana.Signature;
import org.vexor.solana.rpc.RpcException;
import org.vexor.tpu.history.Stage;
import org.vexor.tpu.history.TransactionOutcome.Unknown;
import org.vexor.tpu.leader.FanOut;

/// Tests a service that has only the received blocks as evidence.
final class WithoutRpcTest extends SendTransactionFixture {
  WithoutRpcTest() {
    super(
        TransactionPool.Evidence.BLOCKS, new SendOptions(FanOut.DEFAULT, false, "confirmed", true));
  }

  @Test
  void aTransactionEndsOnceEightBlocksHaveBuiltOnIt() {
    Signature signature = submit(newRequest());
    service.onBlock(slot, slot - 1, List.of(signature));
    advanceBlocks(7);
    assertEquals(1, service.unconfirmedCount());
    advanceBlocks(1);
    assertEquals(Map.of(EndReason.INCLUDED, 1L), endings());
    assertEquals(Stage.SEEN, story(signature).stage());
    assertInstanceOf(Unknown.class, outcome(signature));
    assertEquals(List.of(), requestedMethods);
    assertThrows(RpcException.class, () -> service.statuses(List.of(signature), false));
  }

  @Test
  void aResubmissionDoesNotForgetASettledBlock() {
    SendRequest request = newRequest();
    Signature signature = submit(request);
    long includingSlot = slot;
    service.onBlock(slot, slot - 1, List.of(signature));
    advanceBlocks(8);
    var _ = service.submit(request);
    advanceBlocks(260);
    assertEquals(includingSlot, story(signature).inclusion().orElseThrow().slot());
    assertEquals(List.of(), story(signature).dropped());
    assertEquals(Map.of(EndReason.INCLUDED, 1L, EndReason.SENT_ONCE, 1L), endings());
  }

  @Test
  void aTransactionOnADroppedForkIsResent() {
    Signature signature = submit(newRequest());
    long deadSlot = slot;
    service.onBlock(deadSlot, deadSlot - 1, List.of(signature));
    advanceSlots(1);
    service.onBlock(slot, deadSlot - 1, List.of());
    assertEquals(1, sendsDuring(signature, () -> advanceBlocks(1)));
    assertEquals(Stage.SEEN, story(signature).stage());
    advanceBlocks(7);
    assertEquals(List.of(deadSlot), story(signature).dropped());
    assertEquals(1, service.unconfirmedCount());
  }

  @Test
  void aTransactionOnTwoDroppedForksIsStillPending() {
    Signature signature = submit(newRequest());
    long parentSlot = slot - 1;
    for (int fork = 0; fork < 3; fork++) {
      service.onBlock(slot, parentSlot, fork < 2 ? List.of(signature) : List.of());
      advanceSlots(fork < 2 ? 1 : 0);
    }
    advanceBlocks(10);
    assertEquals(2, story(signature).dropped().size());
    assertEquals(Map.of(), endings());
  }

  @Test
  void aTransactionOnBothForksEndsInTheWinningOne() {
    Signature signature = submit(newRequest());
    service.onBlock(slot, slot - 1, List.of(signature));
    advanceSlots(1);
    long winningSlot = slot;
    service.onBlock(winningSlot, winningSlot - 2, List.of(signature));
    advanceBlocks(8);
    assertEquals(winningSlot, story(signature).inclusion().orElseThrow().slot());
    assertEquals(Map.of(EndReason.INCLUDED, 1L), endings());
  }

  @Test
  void aTransactionThatIsInNoBlockEndsAsUnknownByBlockCount() {
    service.onBlockhash(slot, hash(1));
    Signature signature = submit(newRequest());
    for (int i = 0; i < 2; i++) {
      stall(Duration.ofSeconds(59));
      advanceBlocks(83);
    }
    assertNull(outcome(signature));
    advanceBlocks(1);
    assertEquals(
        new Unknown("its blockhash expired, and no settled block has it"), outcome(signature));
    assertEquals(Map.of(EndReason.RETRIES_EXHAUSTED, 1L), endings());
  }

  @Test
  void aMinuteWithoutBlocksEndsTheWait() {
    advanceSlots(300);
    Signature signature = submit(newRequest());
    advanceSlots(239);
    assertNull(outcome(signature));
    advanceSlots(1);
    assertEquals(new Unknown("no block has arrived for 60 s"), outcome(signature));
  }

  @Test
  void aBlockWithoutLinkedDescendantsIsNotSettled() {
    Signature signature = submit(newRequest());
    service.onBlock(slot, slot - 1, List.of(signature));
    advanceSlots(1); // this slot's block, which may skip the last, is not received
    assertTrue(sendsDuring(signature, () -> advanceBlocks(210)) > 15);
    assertEquals(Map.of(EndReason.RETRIES_EXHAUSTED, 1L), endings());
  }
}
