package org.vexor.runtime.sending;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.ByteBuffer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.vexor.solana.Hash;

final class RecentBlockhashTest {
  private final RecentBlockhash recent = new RecentBlockhash();
  private long newestSlot = -1;

  private static Hash hash(long slot) {
    return Hash.of(ByteBuffer.allocate(Hash.LENGTH).putLong(slot).array());
  }

  private void addChain(long first, long last) {
    newestSlot = Math.max(newestSlot, last);
    addBlocks(first, last);
  }

  private void addBlocks(long first, long last) {
    LongStream.rangeClosed(first, last)
        .forEach(slot -> recent.onBlock(slot, slot - 1, hash(slot), newestSlot));
  }

  @Test
  void usesTheFirstBlockIfTheRpcNodeGaveNoBlockhash() {
    assertThrows(IllegalStateException.class, () -> recent.get(newestSlot));
    addChain(3, 4);
    assertEquals(hash(3), recent.get(newestSlot));
  }

  @Test
  void neverChoosesABlockOfAShortFork() {
    recent.offer(100, hash(100));
    addChain(101, 108);
    assertEquals(hash(100), recent.get(newestSlot));
    addChain(109, 124);
    assertEquals(hash(116), recent.get(newestSlot));
    // Slots 121 to 124 are dropped.
    recent.onBlock(125, 120, hash(125), 125);
    addChain(126, 132);
    assertEquals(hash(120), recent.get(newestSlot));
    addChain(133, 133);
    assertEquals(hash(125), recent.get(newestSlot));
  }

  @Test
  void staysRecentAfterAnOutageAndDuringItsBackfill() {
    addChain(100, 120);
    addChain(1_000, 1_001);
    addChain(121, 200);
    assertEquals(hash(1_000), recent.get(newestSlot));
  }

  @Test
  void usesABlockFromAheadOfTheClustersSlotOnlyOnceThatSlotIsReached() {
    addChain(100, 120);
    addBlocks(1_000, 1_009);
    assertEquals(hash(112), recent.get(120));
    assertEquals(hash(1_001), recent.get(1_010));
  }

  @Test
  void staysRecentIfEveryOtherBlockIsLost() {
    recent.offer(100, hash(100));
    LongStream.range(51, 200).forEach(i -> addChain(2 * i, 2 * i));
    assertEquals(hash(398), recent.get(newestSlot));
  }
}
