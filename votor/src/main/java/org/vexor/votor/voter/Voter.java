package org.vexor.votor.voter;

import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongUnaryOperator;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.solana.certificate.CastVotes;
import org.vexor.solana.certificate.CertificateKind;
import org.vexor.solana.certificate.Vote;
import org.vexor.solana.certificate.VoteKind;
import org.vexor.votor.pool.PoolEvent;
import org.vexor.votor.pool.VotePool;

/// Applies Votor's voting rules. It trusts that reported blocks are valid; executing them is up to
/// the caller. Not thread-safe.
///
/// It votes to notarize a window's first block once its parent is ready, and any other block once
/// it has voted for the previous one or that one is finalized. It votes to finalize once the block
/// has a notarize certificate. After a timeout it votes to skip the rest of the window.
public final class Voter {
  private final VoteHistory history;
  private final VotePool pool;
  private final LongUnaryOperator slotTimeNs;
  private final Ballots ballots;
  private final long firstSlot;
  private final WindowTimeouts timeouts = new WindowTimeouts();
  private final Map<BlockRef, BlockRef> parents = new HashMap<>();
  private final Set<BlockRef> notarized = new HashSet<>();
  private final Set<BlockRef> safeToNotarize = new HashSet<>();
  private boolean standsStill;
  private Optional<IOException> failure = Optional.empty();

  /// @param slotTimeNs the slot duration by slot
  public Voter(VoteHistory history, VotePool pool, LongUnaryOperator slotTimeNs, Ballots ballots) {
    this.history = history;
    this.pool = pool;
    this.slotTimeNs = slotTimeNs;
    this.ballots = ballots;
    this.firstSlot = pool.root().slot() + 1;
  }

  /// Reports a complete, valid block.
  public void blockComplete(BlockRef block, BlockRef parent) {
    if (block.slot() > pool.root().slot()) {
      parents.put(block, parent);
      tryNotarize();
      tryNotarizeFallback();
    }
  }

  /// Handles an event from the vote pool.
  public void happened(PoolEvent event, long nowNs) {
    switch (event) {
      case PoolEvent.Certified certified -> {
        if (certified.certificate().kind() == CertificateKind.NOTARIZE) {
          BlockRef block = certified.certificate().block().orElseThrow();
          notarized.add(block);
          tryFinalize(block);
        }
        tryNotarizeFallback();
      }
      case PoolEvent.ParentReady ready -> {
        long stalledWindows = standsStill ? (ready.slot() - pool.root().slot()) / Windows.SLOTS : 0;
        timeouts.start(ready.slot(), slotTimeNs.applyAsLong(ready.slot()), stalledWindows, nowNs);
        tryNotarize();
      }
      case PoolEvent.SafeToNotarize found -> {
        safeToNotarize.add(found.block());
        tryNotarizeFallback();
      }
      case PoolEvent.SafeToSkip found -> {
        skipWindow(found.slot());
        vote(Vote.of(VoteKind.SKIP_FALLBACK, found.slot()));
      }
      case PoolEvent.Finalized last -> forgetBefore(last.finality().block().slot());
      case PoolEvent.Forged _ -> {}
    }
  }

  /// Votes to skip the windows whose timeouts have expired.
  public void tick(long nowNs) {
    for (long slot : timeouts.expire(nowNs)) {
      if (slot > pool.root().slot() && !history.of(slot).hasVoted()) {
        skipWindow(slot);
      }
    }
  }

  /// Sets whether the cluster is in a standstill, which lengthens the timeouts.
  public void standsStill(boolean standstill) {
    standsStill = standstill;
  }

  private void tryNotarize() {
    // In slot order, since each vote can enable the next one in its window.
    List<BlockRef> blocks =
        parents.keySet().stream().sorted(Comparator.comparingLong(BlockRef::slot)).toList();
    for (BlockRef block : blocks) {
      if (mayNotarize(block) && vote(Vote.of(VoteKind.NOTARIZE, block.slot(), block.id()))) {
        tryFinalize(block);
      }
    }
  }

  private boolean mayNotarize(BlockRef block) {
    long slot = block.slot();
    BlockRef parent = parents.getOrDefault(block, block);
    if (history.of(slot).hasVoted()) {
      return false;
    }
    if (slot % Windows.SLOTS == 0 || slot == firstSlot) {
      return pool.isReady(slot, parent);
    }
    // The parent may have been finalized although it arrived too late for our vote.
    return parent.slot() == slot - 1
        && (parent.equals(pool.root())
            || history.of(parent.slot()).notarized().equals(Optional.of(parent.id())));
  }

  private void tryFinalize(BlockRef block) {
    CastVotes own = history.of(block.slot());
    if (notarized.contains(block)
        && own.notarized().equals(Optional.of(block.id()))
        && !own.isBad()) {
      vote(Vote.of(VoteKind.FINALIZE, block.slot()));
    }
  }

  private void skipWindow(long slot) {
    long first = Math.max(Windows.firstSlot(slot), pool.root().slot() + 1);
    for (long each = first; each <= Windows.lastSlot(slot); each++) {
      if (!history.of(each).hasVoted()) {
        vote(Vote.of(VoteKind.SKIP, each));
      }
    }
  }

  /// Casts the pending notarize-fallback votes. Except in a window's first slot, the block and its
  /// certified parent must be known first.
  private void tryNotarizeFallback() {
    for (BlockRef block : List.copyOf(safeToNotarize)) {
      BlockRef parent = parents.get(block);
      if (block.slot() % Windows.SLOTS == 0
          || (parent != null && pool.isReady(block.slot(), parent))) {
        safeToNotarize.remove(block);
        skipWindow(block.slot());
        vote(Vote.of(VoteKind.NOTARIZE_FALLBACK, block.slot(), block.id()));
      }
    }
  }

  private boolean vote(Vote vote) {
    if (failure.isPresent()) {
      return false;
    }
    try {
      if (history.admit(vote) == Admission.ADMITTED) {
        ballots.cast(vote);
        return true;
      }
    } catch (IOException e) {
      failure = Optional.of(e);
    }
    return false;
  }

  private void forgetBefore(long slot) {
    timeouts.forgetBefore(slot);
    parents.keySet().removeIf(block -> block.slot() <= slot);
    notarized.removeIf(block -> block.slot() <= slot);
    safeToNotarize.removeIf(block -> block.slot() <= slot);
    try {
      history.finish(slot);
    } catch (IOException e) {
      failure = Optional.of(e);
    }
  }

  /// Returns the vote history failure that stopped voting, if any.
  public Optional<IOException> failure() {
    return failure;
  }
}
