package org.vexor.runtime.finality;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.vexor.turbine.store.ChainEntry;

/// Tests which missing Tower blocks are gaps. The default timeout of repair lasts 50 slots.
final class TowerGapsTest {
  private static final long SLOT_NS = TimeUnit.MILLISECONDS.toNanos(400);

  private final List<ChainEntry> reported = new ArrayList<>();
  private long head;
  private final TowerGaps gaps = new TowerGaps(ChainLimits.DEFAULT, () -> head, reported::add, 0);

  private void receive(long slot, long parentSlot) {
    head = Math.max(head, slot);
    gaps.complete(slot, parentSlot, true, head * SLOT_NS);
  }

  private void receiveRange(long firstSlot, long lastSlot) {
    for (long slot = firstSlot; slot <= lastSlot; slot++) {
      receive(slot, slot - 1);
    }
  }

  private static ChainEntry gap(long firstSlot, long lastSlot) {
    return new ChainEntry.Gap(firstSlot, lastSlot, ChainEntry.Reason.UNAVAILABLE);
  }

  @Test
  void eachLostBlockIsReportedOnceAfterItsOwnTimeout() {
    receiveRange(100, 109);
    receiveRange(111, 119);
    receiveRange(121, 160);
    assertEquals(List.of(), reported);
    receiveRange(161, 171);
    assertEquals(List.of(gap(110, 110), gap(120, 120)), reported);
    receiveRange(172, 300);
    assertEquals(2, reported.size());
  }

  @Test
  void skippedSlotsDeadForksAndBlocksBeforeTheStartAreNoGaps() {
    receiveRange(100, 109);
    receive(90, 89);
    receiveRange(111, 113);
    receive(116, 109);
    receiveRange(117, 300);
    assertEquals(List.of(), reported);
  }

  @Test
  void aDeadForkDoesNotHideALostBlockThatItSkips() {
    receiveRange(100, 109);
    receive(111, 109);
    receiveRange(113, 200);
    assertEquals(List.of(gap(110, 112)), reported);
  }

  @Test
  void theTimeoutPausesDuringAnOutageAndWhileRepairProgresses() {
    receiveRange(100, 109);
    receiveRange(111, 112);
    receive(300, 299);
    for (long slot = 110; slot < 300; slot++) {
      receive(head + 1, head);
      receive(slot, slot - 1);
    }
    assertEquals(List.of(), reported);
  }

  @Test
  void aFirstBlockFarAheadOfTheClusterHidesNoLoss() {
    receive(5_000, 4_999);
    head = 100;
    receiveRange(100, 109);
    receiveRange(111, 200);
    assertEquals(List.of(gap(110, 110)), reported);
  }

  @Test
  void theParentOfAnAlpenglowBlockIsLeftToTheFinalizedChain() {
    receiveRange(100, 109);
    receiveRange(111, 112);
    for (head = 114; head < 300; head += 2) {
      gaps.complete(head, head - 1, false, head * SLOT_NS);
    }
    assertEquals(List.of(gap(110, 110)), reported);
  }
}
