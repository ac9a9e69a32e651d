package org.vexor.localnet.chain;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;

/// One node's view of the chain: which block holds each transaction, and the confirmed and rooted
/// slots. Thread-safe; listeners are called without the lock.
public final class ChainView {
  /// The number of blocks whose transactions are kept: twice the lifetime of a blockhash.
  private static final int RETAINED_BLOCKS = 2 * RecentBlocks.BLOCKHASH_LIFE;

  /// A missing parent is given up on once more than this many blocks are waiting.
  private static final int MAX_ORPHANS = 16;

  private final RecentBlocks blocks;
  private final CommitmentTracker commitment;
  private final Map<Signature, Long> slots = new HashMap<>();
  private final ArrayDeque<SeenBlock> retained = new ArrayDeque<>();
  private final TreeMap<Long, SeenBlock> orphans = new TreeMap<>();
  private final TreeMap<Long, SeenBlock> abandoned = new TreeMap<>();
  private final List<Consumer<SeenBlock>> listeners = new CopyOnWriteArrayList<>();
  private final List<Runnable> finalListeners = new CopyOnWriteArrayList<>();

  /// Finalized slots whose blocks have not arrived yet.
  private final TreeSet<Long> pendingFinalized = new TreeSet<>();

  private long confirmed;
  private long rooted;
  private long transactionCount;

  /// @param stakes lamports by vote account
  public ChainView(Hash genesis, Map<Pubkey, Long> stakes) {
    blocks = new RecentBlocks(genesis);
    commitment = new CommitmentTracker(stakes);
  }

  /// Adds a listener for each block in chain order. It runs on the thread that calls [#seen].
  public void onBlock(Consumer<SeenBlock> listener) {
    listeners.add(listener);
  }

  /// Adds a complete block. One that arrives before its parent is held back, until too many are
  /// waiting.
  public void seen(SeenBlock block) {
    List<SeenBlock> connected = connect(block);
    for (SeenBlock next : connected) {
      listeners.forEach(listener -> listener.accept(next));
    }
  }

  private synchronized List<SeenBlock> connect(SeenBlock block) {
    if (block.slot() > blocks.latest().slot()) {
      orphans.put(block.slot(), block);
    }
    List<SeenBlock> connected = new ArrayList<>();
    while (!orphans.isEmpty()) {
      List<SeenBlock> path = pathTo(orphans.firstEntry().getValue());
      if (path.isEmpty() && orphans.size() <= MAX_ORPHANS) {
        break;
      }
      SeenBlock next = orphans.pollFirstEntry().getValue();
      leaveFork(path.isEmpty() ? next.parent() : path.getFirst().parent());
      for (SeenBlock each : path.isEmpty() ? List.of(next) : path) {
        append(each);
        connected.add(each);
      }
    }
    return connected;
  }

  /// Returns the blocks that connect the chain to `block`, or an empty list if one is missing.
  private List<SeenBlock> pathTo(SeenBlock block) {
    ArrayDeque<SeenBlock> path = new ArrayDeque<>();
    SeenBlock first = block;
    path.push(first);
    while (blocks.at(first.parent()).slot() != first.parent()) {
      first = abandoned.get(first.parent());
      if (first == null) {
        return List.of();
      }
      path.push(first);
    }
    return List.copyOf(path);
  }

  /// Moves the blocks above `slot` off the chain, keeping them in case their fork is extended.
  private void leaveFork(long slot) {
    while (!retained.isEmpty() && retained.getLast().slot() > slot) {
      SeenBlock removed = retained.removeLast();
      removed.transactions().forEach(slots::remove);
      transactionCount -= removed.transactions().size();
      abandoned.put(removed.slot(), removed);
    }
    abandoned.headMap(rooted).clear();
  }

  private void append(SeenBlock block) {
    blocks.add(block.slot(), block.parent(), block.blockhash());
    block.transactions().forEach(signature -> slots.put(signature, block.slot()));
    retained.addLast(block);
    transactionCount += block.transactions().size();
    if (retained.size() > RETAINED_BLOCKS) {
      retained.removeFirst().transactions().forEach(slots::remove);
    }
    block.votes().forEach(vote -> commitment.voted(vote.voteAccount(), vote.tower()));
    confirmed = Math.max(confirmed, commitment.confirmed());
    rooted = Math.max(rooted, commitment.rooted());
    if (pendingFinalized.contains(block.slot())) {
      root(block.slot());
    }
  }

  /// Adds a listener that runs after each call of [#finalized], on the caller's thread.
  public void onFinal(Runnable listener) {
    finalListeners.add(listener);
  }

  /// Records that Alpenglow has finalized a slot's block.
  public void finalized(long slot) {
    synchronized (this) {
      if (blocks.at(slot).slot() == slot) {
        root(slot);
      } else if (slot > rooted) {
        pendingFinalized.add(slot); // the current chain may be a different fork
      }
    }
    finalListeners.forEach(Runnable::run);
  }

  private void root(long slot) {
    confirmed = Math.max(confirmed, slot);
    rooted = Math.max(rooted, slot);
    pendingFinalized.headSet(slot, true).clear();
  }

  /// Records an Alpenglow vote.
  public synchronized void voted(Pubkey voteAccount, long slot) {
    commitment.voted(voteAccount, slot, rooted);
  }

  /// Returns the chain's recent blocks.
  public RecentBlocks blocks() {
    return blocks;
  }

  /// The number of transactions on the chain up to and including a recent slot.
  public synchronized long transactionCount(long slot) {
    return transactionCount
        - retained.stream()
            .filter(block -> block.slot() > slot)
            .mapToLong(block -> block.transactions().size())
            .sum();
  }

  /// Returns the slot of the block that holds a transaction, if it is recent.
  public synchronized OptionalLong slotOf(Signature signature) {
    Long slot = slots.get(signature);
    return slot == null ? OptionalLong.empty() : OptionalLong.of(slot);
  }

  /// Returns the highest confirmed slot, or 0.
  public synchronized long confirmedSlot() {
    return confirmed;
  }

  /// Returns the highest rooted slot, or 0.
  public synchronized long rootedSlot() {
    return rooted;
  }

  /// Returns a vote account's last voted slot, or 0.
  public synchronized long votedBy(Pubkey voteAccount) {
    return commitment.votedBy(voteAccount);
  }

  /// Returns a vote account's root slot, or 0.
  public synchronized long rootOf(Pubkey voteAccount) {
    return commitment.rootOf(voteAccount);
  }
}
