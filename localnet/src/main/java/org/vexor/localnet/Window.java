package org.vexor.localnet;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.vexor.localnet.votes.Pace;
import org.vexor.localnet.votes.Verdicts;
import org.vexor.solana.Hash;

/// Produces the consecutive blocks of one Alpenglow leader window. Not thread-safe.
final class Window {
  /// Entry batches per block. Agave coalesces entries for about 50 ms per batch (broadcast_utils).
  private static final int PIECES = 4;

  /// A block is finished this long before its slot ends (Agave's block production offset).
  private static final long MARGIN_NS = 56_000_000;

  /// Votor's block timeout. A leader that is later than this abandons its window.
  private static final long PATIENCE_NS = 400_000_000;

  /// Voters wait longer for the slots up to this one, while the nodes start.
  private static final long FIRST_WINDOW_END = 3;

  private static final String AGENT = "vexor localnet";

  private final Surroundings with;
  private final int leader;
  private final long firstSlot;
  private final long startNs;
  private final long pieceNs;
  private long lastSlot;
  private Tip parent;
  private long slot;
  private boolean isMaking;
  private int piece;
  private long firstSentNs;
  private long audience;
  private long lastPieceNs;

  /// The state shared by all windows of a run.
  ///
  /// @param verdicts the consensus state by node
  /// @param clockMs Unix time in milliseconds
  record Surroundings(
      BlockBuilder builder,
      ShredRoutes routes,
      List<Verdicts> verdicts,
      long slotNs,
      LongSupplier clockMs,
      FaultSchedule faults,
      Pace pace,
      Hearer hearer) {}

  /// Receives produced blocks.
  interface Hearer {
    /// Called when a block is complete, before its last shreds are sent.
    ///
    /// @param recipients the bit set of nodes that the leader could reach during the whole slot
    void made(int leader, BlockBuilder.Finished block, Tip parent, long firstSentNs, long audience);
  }

  /// @param parent the parent of the first block
  Window(Surroundings with, int leader, long firstSlot, long lastSlot, Tip parent, long startNs) {
    this.with = with;
    this.leader = leader;
    this.firstSlot = firstSlot;
    this.lastSlot = lastSlot;
    this.parent = parent;
    this.startNs = startNs;
    slot = firstSlot;
    pieceNs = (with.slotNs() - Math.min(MARGIN_NS, with.slotNs() / 4)) / PIECES;
  }

  int leader() {
    return leader;
  }

  /// Returns the slot being produced, or the next one.
  long slot() {
    return slot;
  }

  boolean isOver() {
    return slot > lastSlot;
  }

  /// Ends the window after the current block.
  void finish() {
    lastSlot = isMaking ? slot : slot - 1;
  }

  /// Produces whatever is due, and returns the work count.
  int doWork(long nowNs) {

    if (!isMaking) {
      return begin(nowNs);
    }
    long dueNs = slotStartNs() + (piece + 1) * pieceNs;
    if (nowNs - dueNs < 0 || nowNs - lastPieceNs < pieceNs / 2) {
      return 0;
    }
    lastPieceNs = nowNs;
    audience &= with.faults().audience(leader);
    with.builder().addEntries(PIECES, this::send);
    piece++;
    if (piece == PIECES) {
      isMaking = false;
      end();
    }
    return 1;
  }

  private int begin(long nowNs) {
    if (nowNs - slotStartNs() < 0) {
      return 0;
    }
    if (parent.block().slot() >= FIRST_WINDOW_END
        && nowNs - slotStartNs() > with.pace().slotNs() + PATIENCE_NS) {
      lastSlot = slot - 1;
      return 1;
    }
    isMaking = true;
    piece = 0;
    firstSentNs = nowNs;
    lastPieceNs = nowNs;
    audience = with.faults().audience(leader);
    with.builder().begin(slot, leader, parent, this::send);
    return 1;
  }

  private void end() {
    // The localnet computes no bank hash, so the parent's blockhash stands in for it.
    Hash bankHash = parent.blockhash();
    long nowTimeNs = TimeUnit.MILLISECONDS.toNanos(with.clockMs().getAsLong());
    long timeNs = Math.max(parent.producerTimeNs() + 1, nowTimeNs);
    BlockBuilder.Finished block =
        with.builder()
            .end(with.verdicts().get(leader).footer(slot, bankHash, timeNs, AGENT), this::send);
    with.hearer().made(leader, block, parent, firstSentNs, audience);
    parent = block.tip();
    slot++;
  }

  private long slotStartNs() {
    return startNs + (slot - firstSlot) * with.slotNs();
  }

  private void send(byte[] shred) {
    with.routes().add(leader, shred);
  }
}
