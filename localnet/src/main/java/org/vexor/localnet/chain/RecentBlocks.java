package org.vexor.localnet.chain;

import java.util.ArrayDeque;
import java.util.Optional;
import org.vexor.solana.Hash;

/// The most recent blocks of a chain, which determine the valid blockhashes. Thread-safe.
public final class RecentBlocks {
  /// The number of blocks for which a blockhash is valid (MAX_PROCESSING_AGE in Agave).
  public static final int BLOCKHASH_LIFE = 150;

  private final ArrayDeque<Block> blocks = new ArrayDeque<>();

  /// A block of the chain.
  ///
  /// @param height the block height
  /// @param blockhash the hash of its last entry
  public record Block(long slot, long parent, long height, Hash blockhash) {}

  /// Creates a chain with the genesis block in slot 0.
  public RecentBlocks(Hash genesis) {
    blocks.add(new Block(0, 0, 0, genesis));
  }

  /// Appends a block to its parent, discarding any blocks of another fork above that.
  public synchronized Block add(long slot, long parent, Hash blockhash) {
    while (blocks.size() > 1 && blocks.getLast().slot() > parent) {
      blocks.removeLast();
    }
    Block block = new Block(slot, parent, blocks.getLast().height() + 1, blockhash);
    if (blocks.size() == BLOCKHASH_LIFE) {
      blocks.removeFirst();
    }
    blocks.addLast(block);
    return block;
  }

  /// Returns the newest block.
  public synchronized Block latest() {
    return blocks.getLast();
  }

  /// Returns the newest block at or below `slot`, or the oldest retained block if there is none.
  public synchronized Block at(long slot) {
    for (var newestFirst = blocks.descendingIterator(); newestFirst.hasNext(); ) {
      Block block = newestFirst.next();
      if (block.slot() <= slot) {
        return block;
      }
    }
    return blocks.getFirst();
  }

  /// Returns the block with this blockhash, if it is still valid.
  public synchronized Optional<Block> withBlockhash(Hash blockhash) {
    return blocks.stream().filter(block -> block.blockhash().equals(blockhash)).findFirst();
  }
}
