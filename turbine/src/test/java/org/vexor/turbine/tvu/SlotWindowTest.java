package org.vexor.turbine.tvu;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class SlotWindowTest {
  private final SlotWindow window = new SlotWindow(7, 0);
  private long nowNs;

  /// Simulates `slots` consecutive slots of 200 ms, with eight shreds each.
  ///
  /// @param outlierSlots the first slots of other sequences, each of which gets one shred per step
  private void advanceSlots(long first, int slots, long... outlierSlots) {
    for (int i = 0; i < slots; i++) {
      nowNs += 200_000_000;
      window.tick(nowNs);
      for (long other : outlierSlots) {
        window.onVerifiedShred(other + i, nowNs);
      }
      for (int shred = 0; shred < 8; shred++) {
        window.onVerifiedShred(first + i, nowNs);
      }
    }
  }

  @Test
  void distantShredsDoNotMoveAHeadThatAdvances() {
    advanceSlots(1_000, 1);
    advanceSlots(1_001, 100, 90_000, 5);
    assertEquals(1_100, window.head());
  }

  @Test
  void aBurstDoesNotMoveAStalledHead() {
    advanceSlots(1_000, 1);
    window.tick(60_000_000_000L);
    LongStream.range(90_000, 90_100).forEach(slot -> window.onVerifiedShred(slot, nowNs));
    assertEquals(1_000, window.head());
  }

  @Test
  void afterAnOutageTheHeadIsNotSeenUntilItHasJumped() {
    advanceSlots(1_000, 5);
    long beforeNs = nowNs;
    assertEquals(beforeNs, window.headSeenNs());
    nowNs += 70_000_000_000L;
    // A repaired block has a certificate of an old slot, while current shreds arrive.
    window.follow(new ChainProgress(900, 1_001, 1_050, List.of(), List.of()));
    advanceSlots(1_350, 5);
    assertEquals(1_050, window.head());
    assertEquals(beforeNs, window.headSeenNs());
    advanceSlots(1_355, 15);
    assertEquals(1_369, window.head());
    assertEquals(nowNs, window.headSeenNs());
  }

  @Test
  void aWrongFirstShredIsCorrectedByTheMajority() {
    advanceSlots(900_000, 1);
    advanceSlots(1_000, 20, 70_000);
    assertEquals(1_019, window.head());
  }

  @Test
  void aCertificateMovesTheHeadAndABackfillHoldsTheRoot() {
    advanceSlots(1_000, 1);
    window.follow(new ChainProgress(900, 1_001, 9_000, List.of(), List.of()));
    window.tick(nowNs);
    advanceSlots(2_000, 50); // replayed old shreds
    assertEquals(9_000, window.head());
    assertEquals(1_001 - 512, window.root());
  }
}
