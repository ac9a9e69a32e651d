package org.vexor.tpu.landing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ChainViewTest {
  private final RecentBlocks blocks = new RecentBlocks();

  private void addChain(long first, long last) {
    for (long slot = first; slot <= last; slot++) {
      blocks.addBlock(slot, slot - 1);
    }
  }

  @Test
  void countsOnlyTheAncestorsOfTheNewestBlock() {
    addChain(11, 14);
    blocks.addBlock(20, 12);
    blocks.addBlock(21, 21); // invalid
    ChainView chain = blocks.chain();
    assertEquals(20, chain.newestSlot());
    assertEquals(List.of(4, 3, 1, 0), Stream.of(9, 10, 12, 20).map(chain::blocksAfter).toList());
    assertEquals(
        List.of(13, 14, 19), Stream.of(9, 12, 13, 14, 19, 20, 21).filter(chain::skips).toList());
  }

  @Test
  void missedBlocksAreNeitherSkippedNorLinks() {
    addChain(11, 12);
    addChain(16, 40);
    ChainView chain = blocks.chain();
    assertEquals(26, chain.blocksAfter(12), "of 13 to 15, only the parent of 16 is known");
    assertFalse(chain.skips(13) || chain.skips(14));
    assertEquals(
        List.of(15, 32), Stream.of(12, 14, 15, 32, 33, 41).filter(chain::isSettled).toList());
    addChain(41, 100);
    assertFalse(blocks.chain().isSettled(12));
  }

  @Test
  void coversMoreBlocksThanABlockhashLasts() {
    assertEquals(0, blocks.chain().newestSlot());
    addChain(1, 2_000);
    assertEquals(256, blocks.chain().blocksAfter(0));
  }

  @Test
  void keepsTheSkippedSlotsOfTheLast1024() {
    blocks.onFinalized(12, 9);
    assertEquals(List.of(10, 11), Stream.of(9, 10, 11, 12).filter(blocks::isSkipped).toList());
    blocks.onFinalized(1_035, 1_034);
    assertEquals(List.of(11), Stream.of(10, 11).filter(blocks::isSkipped).toList());
  }
}
