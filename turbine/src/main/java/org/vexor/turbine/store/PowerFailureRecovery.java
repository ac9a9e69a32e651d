package org.vexor.turbine.store;

import java.io.IOException;
import java.util.function.Consumer;

/// Finds the blocks that a power failure may have lost or damaged, when a store is opened for
/// writing.
final class PowerFailureRecovery {
  /// A power failure may have damaged the blocks of this many slots at the end of the finalized
  /// chain.
  private static final int UNSYNCED_SLOTS = 128;

  private PowerFailureRecovery() {}

  /// Removes blocks from the end of the finality log for as long as their shreds are incomplete on
  /// disk.
  static void dropUnstoredFinality(StoreContent content) throws IOException {
    FinalityLog log = content.finality();
    long firstDropped = -1;
    ChainEntry entry = log.last().orElse(null);
    while (entry instanceof ChainEntry.Block && !content.isComplete(entry.lastSlot())) {
      long dropped = entry.lastSlot();
      firstDropped = dropped;
      entry =
          log.read(entry.firstSlot() - 1).filter(each -> each.lastSlot() < dropped).orElse(null);
    }
    // Without the checkpoint, purged blocks look lost. An empty log would lose the chain's
    // position.
    boolean mayAllBePurged =
        entry == null
            && log.purgedSlot() < 0
            && content.table().all().stream().limit(1).anyMatch(oldest -> oldest.sequence > 1);
    if (firstDropped >= 0 && !mayAllBePurged) {
      log.truncate(firstDropped);
    }
  }

  /// Schedules a check of the finalized blocks that may not have reached the disk. Linux writes
  /// dirty pages in any order, so any block in `segment` may be damaged or missing entirely.
  ///
  /// @param segment the segment file that was still being written when the store stopped
  static void suspectUnsyncedBlocks(StoreContent content, Segment segment) throws IOException {
    Consumer<ChainEntry> markSuspect = entry -> content.suspects().add(entry.lastSlot());
    FinalityLog log = content.finality();
    long last = log.last().map(ChainEntry::lastSlot).orElse(-1L);
    // The array holds pairs of first and last slot.
    long[] spans = segment.spans;
    for (int i = 0; i < spans.length; i += 2) {
      log.between(spans[i] - 1, spans[i + 1] + 1).forEach(markSuspect);
    }
    log.between(last - UNSYNCED_SLOTS, last).forEach(markSuspect);
    long unwritten = content.checkpoint().unwrittenSlot();
    if (unwritten >= 0) {
      log.between(unwritten, unwritten + UnwrittenBlocks.MAX_BACKLOG_SLOTS).forEach(markSuspect);
    }
  }
}
