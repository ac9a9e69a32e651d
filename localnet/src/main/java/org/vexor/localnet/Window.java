package org.vexor.localnet;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.vexor.localnet.votes.Pace;
import org.vexor.localnet.votes.Verdicts;
import org.vexor.solana.Hash;

/// The slots in a row that one leader has, block by block, each on the one before. One thread.
final class Window {
  /// Batches of entries in a block: leaders gather some 50 ms for each (agave, broadcast_utils).
  private static final int PIECES = 4;

  /// What is left of a slot when its block has to be out (agave, block production offset).
  private static final long MARGIN_NS = 56_000_000;

  /// So long after its time nobody waits for a block any more (votor, patience).
  private static final long PATIENCE_NS = 400_000_000;

  /// The voters wait for the first blocks, while everybody starts.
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

  /// What all windows of a run share.
  ///
  /// @param verdicts by node
  /// @param clockMs unix milliseconds
  record Surroundings(
      BlockBuilder builder,
      ShredRoutes routes,
      List<Verdicts> verdicts,
      long slotNs,
      LongSupplier clockMs,
      FaultSchedule faults,
      Pace pace,
      Hearer hearer) {}

  /// Is told of blocks.
  interface Hearer {
    /// A block is made; its last shreds are about to leave.
    ///
    /// @param audience bits of the nodes that its leader could reach all the while
    void made(int leader, BlockBuilder.Finished block, Tip parent, long firstSentNs, long audience);
  }

  /// @param parent what the first block builds on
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

  /// The slot that is being made, or comes next.
  long slot() {
    return slot;
  }

  boolean isOver() {
    return slot > lastSlot;
  }

  /// Lets the block that is being made be the last.
  void finish() {
    lastSlot = isMaking ? slot : slot - 1;
  }

  /// Goes on as far as time allows.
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
    // A localnet has no hash of a bank's state: the parent's blockhash stands for it.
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
