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
  private static final int REMEMBERED_BLOCKS = 2 * RecentBlocks.BLOCKHASH_LIFE;

  /// A missing parent is given up on once more than this many blocks are waiting.
  private static final int PATIENCE_BLOCKS = 16;

  private final RecentBlocks blocks;
  private final Agreement agreement;
  private final Map<Signature, Long> slots = new HashMap<>();
  private final ArrayDeque<SeenBlock> remembered = new ArrayDeque<>();
  private final TreeMap<Long, SeenBlock> early = new TreeMap<>();
  private final TreeMap<Long, SeenBlock> aside = new TreeMap<>();
  private final List<Consumer<SeenBlock>> listeners = new CopyOnWriteArrayList<>();
  private final List<Runnable> finalListeners = new CopyOnWriteArrayList<>();

  /// Finalized slots whose blocks have not arrived yet.
  private final TreeSet<Long> finalAhead = new TreeSet<>();

  private long confirmed;
  private long rooted;

  /// @param stakes lamports by vote account
  public ChainView(Hash genesis, Map<Pubkey, Long> stakes) {
    blocks = new RecentBlocks(genesis);
    agreement = new Agreement(stakes);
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
      early.put(block.slot(), block);
    }
    List<SeenBlock> connected = new ArrayList<>();
    while (!early.isEmpty()) {
      List<SeenBlock> path = pathTo(early.firstEntry().getValue());
      if (path.isEmpty() && early.size() <= PATIENCE_BLOCKS) {
        break;
      }
      SeenBlock next = early.pollFirstEntry().getValue();
      leaveFork(path.isEmpty() ? next.parent() : path.getFirst().parent());
      for (SeenBlock each : path.isEmpty() ? List.of(next) : path) {
        take(each);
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
      first = aside.get(first.parent());
      if (first == null) {
        return List.of();
      }
      path.push(first);
    }
    return List.copyOf(path);
  }

  /// Moves the blocks above `slot` off the chain, keeping them in case their fork is extended.
  private void leaveFork(long slot) {
    while (!remembered.isEmpty() && remembered.getLast().slot() > slot) {
      SeenBlock left = remembered.removeLast();
      left.transactions().forEach(slots::remove);
      aside.put(left.slot(), left);
    }
    aside.headMap(rooted).clear();
  }

  private void take(SeenBlock block) {
    blocks.add(block.slot(), block.parent(), block.blockhash());
    block.transactions().forEach(signature -> slots.put(signature, block.slot()));
    remembered.addLast(block);
    if (remembered.size() > REMEMBERED_BLOCKS) {
      remembered.removeFirst().transactions().forEach(slots::remove);
    }
    block.votes().forEach(vote -> agreement.voted(vote.voteAccount(), vote.tower()));
    confirmed = Math.max(confirmed, agreement.confirmed());
    rooted = Math.max(rooted, agreement.rooted());
    if (finalAhead.contains(block.slot())) {
      settle(block.slot());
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
        settle(slot);
      } else if (slot > rooted) {
        finalAhead.add(slot); // the current chain may be a different fork
      }
    }
    finalListeners.forEach(Runnable::run);
  }

  private void settle(long slot) {
    confirmed = Math.max(confirmed, slot);
    rooted = Math.max(rooted, slot);
    finalAhead.headSet(slot, true).clear();
  }

  /// Records an Alpenglow vote.
  public synchronized void voted(Pubkey voteAccount, long slot) {
    agreement.voted(voteAccount, slot, rooted);
  }

  /// Returns the chain's recent blocks.
  public RecentBlocks blocks() {
    return blocks;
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
    return agreement.votedBy(voteAccount);
  }

  /// Returns a vote account's root slot, or 0.
  public synchronized long rootOf(Pubkey voteAccount) {
    return agreement.rootOf(voteAccount);
  }
}
