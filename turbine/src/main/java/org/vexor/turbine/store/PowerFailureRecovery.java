package org.vexor.turbine.store;

import java.io.IOException;
import java.util.function.Consumer;

/// Finds the blocks that a power failure may have lost or damaged, when a store is opened for
/// writing.
final class PowerFailureRecovery {
  /// The newest slots of the finalized chain whose blocks a power failure may have cut off.
  private static final int UNSYNCED_SLOTS = 128;

  private PowerFailureRecovery() {}

  /// Truncates the trailing blocks of the finality log whose shreds never reached the disk.
  static void dropUnstoredFinality(StoreContent content) throws IOException {
    FinalityLog log = content.finality();
    long firstDropped = -1;
    ChainEntry entry = log.last().orElse(null);
    while (entry instanceof ChainEntry.Block && !content.isComplete(entry.lastSlot())) {
      long dropped = entry.lastSlot();
      firstDropped = dropped;
      entry =
          log.from(entry.firstSlot() - 1).filter(each -> each.lastSlot() < dropped).orElse(null);
    }
    if (firstDropped >= 0) {
      log.truncate(firstDropped);
    }
  }

  /// Marks the blocks that may be unsynced as suspect. Linux writes unsynced pages in any order, so
  /// any block of the unsealed segment may be damaged, or lost together with its index entry.
  static void suspectUnsyncedBlocks(StoreContent content, Segment segment) {
    Consumer<ChainEntry> suspect = entry -> content.suspects().add(entry.lastSlot());
    FinalityLog log = content.finality();
    long last = log.last().map(ChainEntry::lastSlot).orElse(-1L);
    long[] spans = segment.spans;
    for (int i = 0; i < spans.length; i += 2) {
      log.between(spans[i] - 1, spans[i + 1] + 1).forEach(suspect);
    }
    log.between(last - UNSYNCED_SLOTS, last).forEach(suspect);
  }
}
