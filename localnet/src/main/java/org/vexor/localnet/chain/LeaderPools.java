package org.vexor.localnet.chain;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Predicate;
import org.jctools.queues.atomic.MpscAtomicArrayQueue;
import org.vexor.solana.Hash;
import org.vexor.solana.Signature;
import org.vexor.solana.crypto.Ed25519Verifier;
import org.vexor.solana.transaction.Transaction;
import org.vexor.solana.transaction.TransactionRefusal;
import org.vexor.solana.transaction.TransactionView;

/// The leaders' transaction pools. It queues incoming transactions per leader, and validates and
/// deduplicates them for a block. [#offer] and [#counts] are thread-safe; the other methods belong
/// to the block producer's thread.
public final class LeaderPools {
  /// About four slots at 10,000 transactions per second.
  private static final int POOL_CAPACITY = 1 << 14;

  /// Covers the lifetime of a blockhash even if every other block is abandoned.
  private static final int RETAINED_BLOCKS = 2 * RecentBlocks.BLOCKHASH_LIFE;

  private final List<MpscAtomicArrayQueue<byte[]>> pools = new ArrayList<>();
  private final RecentBlocks chain;

  /// The signatures in the current block and its ancestors.
  private final Set<Signature> included = new HashSet<>();

  /// Blocks by slot, including abandoned forks, which may still be extended.
  private final TreeMap<Long, BlockSignatures> blocks = new TreeMap<>();

  private final AtomicLongArray counts = new AtomicLongArray(LeaderPoolCount.values().length);
  private final TransactionView view = new TransactionView();
  private final Ed25519Verifier verifier = new Ed25519Verifier();
  private BlockSignatures currentBlock = new BlockSignatures(0, 0);

  /// The slot of the current block's parent.
  private long latest;

  private long parent = Long.MAX_VALUE;

  /// The signatures included in one block.
  private record BlockSignatures(long slot, long parent, List<Signature> signatures) {
    BlockSignatures(long slot, long parent) {
      this(slot, parent, new ArrayList<>());
    }
  }

  /// @param leaders the number of leaders
  /// @param chain provides the valid blockhashes
  public LeaderPools(int leaders, RecentBlocks chain) {
    for (int leader = 0; leader < leaders; leader++) {
      pools.add(new MpscAtomicArrayQueue<>(POOL_CAPACITY));
    }
    this.chain = chain;
  }

  /// Queues a transaction for a leader.
  ///
  /// @param transaction owned by the intake from now on
  /// @return false if the leader's pool is full
  public boolean offer(int leader, byte[] transaction) {
    boolean taken = pools.get(leader).offer(transaction);
    if (!taken) {
      count(LeaderPoolCount.POOL_FULL);
    }
    return taken;
  }

  /// Starts the block of a slot. Transactions from other forks, or from an unfinished block, become
  /// eligible again.
  public void begin(long slot, long parentSlot) {
    parent = parentSlot;
    forget(currentBlock);
    if (parentSlot != latest) {
      included.clear();
      BlockSignatures ancestor = blocks.get(parentSlot);
      while (ancestor != null) {
        included.addAll(ancestor.signatures());
        // Slot 0 is its own parent.
        ancestor = ancestor.parent() < ancestor.slot() ? blocks.get(ancestor.parent()) : null;
      }
      latest = parentSlot;
    }
    currentBlock = new BlockSignatures(slot, parentSlot);
  }

  private void forget(BlockSignatures block) {
    block.signatures().forEach(included::remove);
  }

  /// Dequeues up to `limit` of a leader's transactions, and executes and returns the valid ones.
  ///
  /// @param block adds a transaction to the block, or returns false if the bank refuses it
  public List<Transaction> take(int leader, int limit, Predicate<Transaction> block) {
    List<Transaction> taken = new ArrayList<>();
    for (int i = 0; i < limit; i++) {
      byte[] bytes = pools.get(leader).poll();
      if (bytes == null) {
        break;
      }
      LeaderPoolCount outcome = validate(bytes);
      if (outcome == LeaderPoolCount.INCLUDED) {
        Transaction transaction = Transaction.of(view);
        if (block.test(transaction)) {
          included.add(transaction.signatures().getFirst());
          currentBlock.signatures().add(transaction.signatures().getFirst());
          taken.add(transaction);
        } else {
          outcome = LeaderPoolCount.UNPAID;
        }
      }
      count(outcome);
    }
    return taken;
  }

  private LeaderPoolCount validate(byte[] bytes) {
    if (view.parseExact(bytes, 0, bytes.length) != TransactionRefusal.NONE
        || view.sanitize() != TransactionRefusal.NONE) {
      return LeaderPoolCount.MALFORMED;
    }
    if (included.contains(Signature.of(bytes, view.signatureOffset(0)))) {
      return LeaderPoolCount.DUPLICATE;
    }
    Hash blockhash = Hash.of(bytes, view.blockhashOffset());
    if (chain.withBlockhash(blockhash).filter(block -> block.slot() <= parent).isEmpty()) {
      return LeaderPoolCount.OLD_BLOCKHASH;
    }
    boolean isSigned =
        view.verify(
            (all, key, signature, message, length) ->
                verifier.verify(all, message, length, all, signature, all, key));
    return isSigned ? LeaderPoolCount.INCLUDED : LeaderPoolCount.BAD_SIGNATURE;
  }

  /// Completes the current block, and forgets signatures whose blockhash has expired.
  public void made() {
    latest = currentBlock.slot();
    blocks.put(latest, currentBlock);
    currentBlock = new BlockSignatures(0, 0);
    if (blocks.size() > RETAINED_BLOCKS) {
      forget(blocks.pollFirstEntry().getValue());
    }
  }

  private void count(LeaderPoolCount outcome) {
    counts.getAndIncrement(outcome.ordinal());
  }

  /// Returns the number of transactions by outcome. Thread-safe.
  public Map<LeaderPoolCount, Long> counts() {
    Map<LeaderPoolCount, Long> all = new EnumMap<>(LeaderPoolCount.class);
    for (LeaderPoolCount count : LeaderPoolCount.values()) {
      all.put(count, counts.get(count.ordinal()));
    }
    return all;
  }
}
