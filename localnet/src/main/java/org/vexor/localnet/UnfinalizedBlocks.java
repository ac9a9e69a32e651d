package org.vexor.localnet;

import java.util.ArrayDeque;
import java.util.function.Consumer;
import org.vexor.localnet.chain.SeenBlock;
import org.vexor.solana.Signature;

/// Follows the transactions of blocks until those are finalized or their fork is abandoned. Not
/// thread-safe.
final class UnfinalizedBlocks {
  private final ArrayDeque<SeenBlock> blocks = new ArrayDeque<>();
  private final Consumer<Signature> finalized;
  private final Consumer<Signature> dropped;

  UnfinalizedBlocks(Consumer<Signature> finalized, Consumer<Signature> dropped) {
    this.finalized = finalized;
    this.dropped = dropped;
  }

  /// Adds the new tip of the chain, which abandons all blocks after its parent.
  void add(SeenBlock block) {
    dropAfter(block.parent());
    blocks.addLast(block);
  }

  void finalizeThrough(long slot) {
    while (!blocks.isEmpty() && blocks.getFirst().slot() <= slot) {
      blocks.removeFirst().transactions().forEach(finalized);
    }
  }

  void dropAfter(long slot) {
    while (!blocks.isEmpty() && blocks.getLast().slot() > slot) {
      blocks.removeLast().transactions().forEach(dropped);
    }
  }
}
