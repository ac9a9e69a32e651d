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

/// Applies Votor's voting rules. It trusts that the blocks reported to it are valid; executing them
/// is up to the caller. Not thread-safe.
///
/// A leader window is the four consecutive slots of one leader. The voter votes:
///
/// - to notarize the first block of a window, once the pool accepts the block's parent as valid
/// - to notarize any other block, once it has voted for the parent in the previous slot or that
///   parent is finalized
/// - to finalize a block that it voted for, once the block has a notarize certificate
/// - to skip all slots of a window in which it has not voted, once one of them times out
public final class Voter {
  private final VoteHistory history;
  private final VotePool pool;
  private final LongUnaryOperator slotTimeNs;
  private final Ballots ballots;

  /// The slot after the initial root. It is treated like the first slot of a window.
  private final long firstSlot;

  private final WindowTimeouts timeouts = new WindowTimeouts();

  /// Maps each complete block that is not yet finalized to its parent.
  private final Map<BlockRef, BlockRef> parents = new HashMap<>();

  private final Set<BlockRef> notarizedBlocks = new HashSet<>();
  private final Set<BlockRef> safeToNotarize = new HashSet<>();
  private boolean standsStill;
  private Optional<IOException> failure = Optional.empty();

  /// Creates a voter that starts after the pool's last finalized block.
  ///
  /// @param slotTimeNs returns the duration of a slot, in nanoseconds
  /// @param ballots signs and sends the votes
  public Voter(VoteHistory history, VotePool pool, LongUnaryOperator slotTimeNs, Ballots ballots) {
    this.history = history;
    this.pool = pool;
    this.slotTimeNs = slotTimeNs;
    this.ballots = ballots;
    this.firstSlot = pool.root().slot() + 1;
  }

  /// Notifies the voter that a block is complete and valid, so that it may vote for it.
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
          notarizedBlocks.add(block);
          tryFinalize(block);
        }
        tryNotarizeFallback();
      }
      case PoolEvent.ParentReady ready -> {
        long stalledWindows = standsStill ? (ready.slot() - pool.root().slot()) / Windows.SLOTS : 0;
        timeouts.start(ready.slot(), slotTimeNs.applyAsLong(ready.slot()), stalledWindows, nowNs);
        tryNotarize();
      }
      case PoolEvent.SafeToNotarize safe -> {
        safeToNotarize.add(safe.block());
        tryNotarizeFallback();
      }
      case PoolEvent.SafeToSkip safe -> {
        skipWindow(safe.slot());
        vote(Vote.of(VoteKind.SKIP_FALLBACK, safe.slot()));
      }
      case PoolEvent.Finalized finalized -> forgetBefore(finalized.finality().block().slot());
      case PoolEvent.Forged _ -> {}
    }
  }

  /// Processes expired timeouts. If this node has not voted in a slot that timed out, it votes to
  /// skip the rest of that window.
  public void tick(long nowNs) {
    for (long slot : timeouts.expire(nowNs)) {
      if (slot > pool.root().slot() && !history.of(slot).hasVoted()) {
        skipWindow(slot);
      }
    }
  }

  /// Sets whether the cluster is in a standstill, a period in which no blocks are finalized. During
  /// a standstill, the timeouts grow with each window.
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
    // A finalized parent also qualifies, because it may have arrived too late for this node to vote
    // for it.
    return parent.slot() == slot - 1
        && (parent.equals(pool.root())
            || history.of(parent.slot()).notarized().equals(Optional.of(parent.id())));
  }

  private void tryFinalize(BlockRef block) {
    CastVotes ownVotes = history.of(block.slot());
    if (notarizedBlocks.contains(block)
        && ownVotes.notarized().equals(Optional.of(block.id()))
        && !ownVotes.isBad()) {
      vote(Vote.of(VoteKind.FINALIZE, block.slot()));
    }
  }

  /// Votes to skip each slot in the window of `slot` in which this node has not voted yet.
  private void skipWindow(long slot) {
    long first = Math.max(Windows.firstSlot(slot), pool.root().slot() + 1);
    for (long each = first; each <= Windows.lastSlot(slot); each++) {
      if (!history.of(each).hasVoted()) {
        vote(Vote.of(VoteKind.SKIP, each));
      }
    }
  }

  /// Casts notarize-fallback votes for the blocks that are safe to notarize. A block that is not
  /// the first of its window must wait until it is complete and the pool accepts its parent as
  /// valid.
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

  /// Records and casts a vote if the history admits it, and returns whether it was cast.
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
    notarizedBlocks.removeIf(block -> block.slot() <= slot);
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
