package org.vexor.localnet;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.vexor.localnet.votes.AdaptiveTimeout;
import org.vexor.localnet.votes.FooterCollector;
import org.vexor.solana.Hash;
import org.vexor.solana.entry.BlockComponent.Footer;

/// Produces the consecutive blocks of one Alpenglow leader window. Not thread-safe.
final class LeaderWindow {
  /// Agave coalesces entries for about this long per batch (broadcast_utils).
  private static final double BATCH_NS = 50_000_000;

  private static final int MIN_BATCHES = 4;
  private static final int MAX_BATCHES = 8;

  /// A block is finished this long before its slot ends (Agave's block production offset).
  private static final long MARGIN_NS = 56_000_000;

  /// Votor's block timeout. A leader that is later than this abandons its window.
  private static final long BLOCK_TIMEOUT_NS = 400_000_000;

  /// Voters wait longer for the slots up to this one, while the nodes start.
  private static final long FIRST_WINDOW_END = 3;

  private static final String USER_AGENT = "vexor localnet";

  private final Context context;
  private final int leader;
  private final long firstSlot;
  private final long startNs;
  private final int batchCount;
  private final long batchIntervalNs;
  private long lastSlot;
  private Tip parent;

  /// The block on which the first block starts, until its parent changes to `parent`.
  private Optional<Tip> optimisticParent;

  private long slot;
  private boolean isProducing;
  private int batch;
  private long firstSentNs;
  private long recipients;
  private long lastBatchNs;

  /// The state shared by all windows of a run.
  ///
  /// @param footerCollector the consensus state by node
  /// @param clockMs Unix time in milliseconds
  record Context(
      BlockBuilder builder,
      ShredRoutes routes,
      List<FooterCollector> footerCollector,
      long slotNs,
      LongSupplier clockMs,
      FaultSchedule faults,
      LeaderFaults leaderFaults,
      AdaptiveTimeout adaptiveTimeout,
      Listener listener) {}

  /// Receives produced blocks.
  interface Listener {
    /// Called when a block is complete, before its last shreds are sent.
    ///
    /// @param recipients the bit set of nodes that the leader could reach during the whole slot
    void onProduced(
        int leader, BlockBuilder.Finished block, Tip parent, long firstSentNs, long recipients);

    /// Called instead of [#onProduced] with a block that only the next leader has.
    void onOptimisticParent(Tip block);
  }

  /// @param parent the parent of the first block
  /// @param optimisticParent if present, the first block starts on it and then changes to `parent`
  LeaderWindow(
      Context context,
      int leader,
      long firstSlot,
      long lastSlot,
      Tip parent,
      Optional<Tip> optimisticParent,
      long startNs) {
    this.optimisticParent = optimisticParent;
    this.context = context;
    this.leader = leader;
    this.firstSlot = firstSlot;
    this.lastSlot = lastSlot;
    this.parent = parent;
    this.startNs = startNs;
    slot = firstSlot;
    long producingNs = context.slotNs() - Math.min(MARGIN_NS, context.slotNs() / 4);
    batchCount = Math.clamp(Math.round((double) producingNs / BATCH_NS), MIN_BATCHES, MAX_BATCHES);
    batchIntervalNs = producingNs / batchCount;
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
    lastSlot = isProducing ? slot : slot - 1;
  }

  /// Produces whatever is due, and returns the work count.
  int doWork(long nowNs) {

    if (!isProducing) {
      return begin(nowNs);
    }
    long dueNs = slotStartNs() + (batch + 1) * batchIntervalNs;
    if (nowNs - dueNs < 0 || nowNs - lastBatchNs < batchIntervalNs / 2) {
      return 0;
    }
    lastBatchNs = nowNs;
    recipients &= context.faults().reachableFrom(leader);
    context.builder().addEntries(batchCount, this::send);
    batch++;
    if (optimisticParent.isPresent()) {
      optimisticParent = Optional.empty();
      context.builder().updateParent(parent, this::send);
    }
    if (batch == batchCount) {
      isProducing = false;
      if (context.leaderFaults().aborts(slot)) {
        context.faults().onWithheld(slot, "its leader aborted the block");
        context.builder().abort(this::send);
      } else {
        end();
      }
      slot++;
    }
    return 1;
  }

  private int begin(long nowNs) {
    if (nowNs - slotStartNs() < 0) {
      return 0;
    }
    if (parent.block().slot() >= FIRST_WINDOW_END
        && nowNs - slotStartNs() > context.adaptiveTimeout().slotNs() + BLOCK_TIMEOUT_NS) {
      lastSlot = slot - 1;
      return 1;
    }
    isProducing = true;
    batch = 0;
    firstSentNs = nowNs;
    lastBatchNs = nowNs;
    recipients = context.faults().reachableFrom(leader);
    context.builder().begin(slot, leader, optimisticParent.orElse(parent), this::send);
    return 1;
  }

  private void end() {
    // The localnet computes no bank hash, so the parent's blockhash stands in for it.
    Hash bankHash = parent.blockhash();
    long nowTimeNs = TimeUnit.MILLISECONDS.toNanos(context.clockMs().getAsLong());
    long timeNs = Math.max(parent.producerTimeNs() + 1, nowTimeNs);
    Footer footer =
        context.footerCollector().get(leader).footer(slot, bankHash, timeNs, USER_AGENT);
    if (context.leaderFaults().isOptimisticParent(slot)) {
      context.faults().onWithheld(slot, "the end of its block reached only the next leader");
      context.listener().onOptimisticParent(context.builder().end(footer, _ -> {}).tip());
      return;
    }
    BlockBuilder.Finished block = context.builder().end(footer, this::send);
    context.listener().onProduced(leader, block, parent, firstSentNs, recipients);
    parent = block.tip();
  }

  private long slotStartNs() {
    return startNs + (slot - firstSlot) * context.slotNs();
  }

  private void send(byte[] shred) {
    context.routes().add(leader, shred);
  }
}
