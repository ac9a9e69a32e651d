package org.vexor.runtime.finality;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.vexor.runtime.finality.TowerGaps.Roots;
import org.vexor.solana.Hash;
import org.vexor.turbine.store.ChainEntry;

/// Tests which missing Tower blocks are gaps. The default timeout of repair lasts 50 slots.
final class TowerGapsTest {
  private static final long SLOT_NS = TimeUnit.MILLISECONDS.toNanos(400);

  private final List<ChainEntry> reported = new ArrayList<>();
  private long head;
  private final TowerGaps gaps = new TowerGaps(ChainLimits.DEFAULT, () -> head, reported::add, 0);

  private void receive(long slot, long parentSlot) {
    receive(slot, parentSlot, new Roots(root(slot), root(parentSlot)));
  }

  private static Optional<Hash> root(long seed) {
    return Optional.of(Hash.of(ByteBuffer.allocate(Hash.LENGTH).putLong(seed).array()));
  }

  private void receive(long slot, long parentSlot, Roots roots) {
    head = Math.max(head, slot);
    gaps.complete(slot, parentSlot, roots, true, head * SLOT_NS);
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
  void duplicateBlocksThatTheClusterDoesNotBuildOnAreAGap() {
    receiveRange(100, 107);
    receive(108, 107, new Roots(root(-108), root(107)));
    receive(109, 108, new Roots(root(-109), root(-108)));
    receiveRange(110, 300);
    assertEquals(List.of(gap(108, 109)), reported);
  }

  @Test
  void aClusterThatUsesArbitraryRootsHasNoGaps() {
    for (long slot = 100; slot < 200; slot++) {
      receive(slot, slot - 1, new Roots(root(slot), root(-slot)));
    }
    assertEquals(List.of(), reported);
  }

  @Test
  void anUnknownParentRootAndADeadForkOnADuplicateBlockAreNoGaps() {
    receiveRange(200, 209);
    receive(210, 209, new Roots(root(210), Optional.empty()));
    receive(211, 210, new Roots(root(211), root(-210)));
    receive(212, 210);
    receiveRange(213, 400);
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
      gaps.complete(head, head - 1, Roots.NONE, false, head * SLOT_NS);
    }
    assertEquals(List.of(gap(110, 110)), reported);
  }
}
