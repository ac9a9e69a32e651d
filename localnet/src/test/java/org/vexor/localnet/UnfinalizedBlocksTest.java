package org.vexor.localnet;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.vexor.localnet.chain.SeenBlock;
import org.vexor.solana.Hash;
import org.vexor.solana.Signature;

final class UnfinalizedBlocksTest {
  private final List<Signature> finalized = new ArrayList<>();
  private final List<Signature> dropped = new ArrayList<>();
  private final UnfinalizedBlocks blocks = new UnfinalizedBlocks(finalized::add, dropped::add);

  private Signature add(int slot, int parent) {
    byte[] bytes = new byte[Signature.LENGTH];
    bytes[0] = (byte) slot;
    blocks.add(new SeenBlock(slot, parent, Hash.ZERO, List.of(Signature.of(bytes)), List.of()));
    return Signature.of(bytes);
  }

  @Test
  void transactionsOfASkippedBlockDoNotLand() {
    Signature first = add(1, 0);
    Signature skipped = add(2, 1);
    Signature second = add(4, 1);
    Signature _ = add(5, 4);
    blocks.finalizeThrough(4);
    assertEquals(List.of(first, second), finalized);
    assertEquals(List.of(skipped), dropped);
  }
}
