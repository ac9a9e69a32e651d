package org.vexor.turbine.store;

import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.vexor.base.BoundedMaps;
import org.vexor.turbine.shred.ShredLayout;

/// Rejects the shreds of slots that the ledger records as skipped, or whose finalized block it
/// holds completely. They are duplicates or belong to a losing block. Only [#rejected] is
/// thread-safe.
///
/// Until the chain is continued, the newest rejected shreds are kept: if the ledger turns out to be
/// another cluster's, they are the first blocks of the new one.
final class FinalizedSlotFilter {
  /// The maximum number of shreds kept, about 20 MB.
  private static final int MAX_KEPT = 16_384;

  private static final int CACHED_SLOTS = 1_024;

  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  private record Kept(long timeNs, ByteBuffer shred) {}

  private final StoreContent content;
  private final ArrayDeque<Kept> kept = new ArrayDeque<>();
  private final AtomicLong rejected = new AtomicLong();

  /// Whether the finalized block of a slot is complete. Cleared when any slot becomes suspect.
  private final Map<Long, Boolean> isCompleteBySlot = BoundedMaps.lru(CACHED_SLOTS);

  private long seenSuspects;
  private boolean isChainContinued;

  FinalizedSlotFilter(StoreContent content) {
    this.content = content;
  }

  /// Returns whether to store the first `length` bytes of `shred`.
  boolean accepts(long timeNs, byte[] shred, int length) {
    long slot = slotOf(shred, 0);
    if (slot > content.finality().lastSlot() || !isSettled(slot)) {
      return true;
    }
    rejected.incrementAndGet();
    if (!isChainContinued) {
      kept.addLast(new Kept(timeNs, ByteBuffer.wrap(Arrays.copyOf(shred, length))));
      if (kept.size() > MAX_KEPT) {
        kept.removeFirst();
      }
    }
    return false;
  }

  static long slotOf(byte[] bytes, int offset) {
    return (long) LONG.get(bytes, offset + ShredLayout.SLOT_OFFSET);
  }

  private boolean isSettled(long slot) {
    try {
      return content.finality().read(slot).orElse(null) instanceof ChainEntry.Block entry
          && entry.firstSlot() <= slot
          && (slot < entry.lastSlot() || isComplete(entry));
    } catch (IOException _) {
      // Storing is safe, because readers select a block by its ID. StoreContent reports the error.
      return false;
    }
  }

  private boolean isComplete(ChainEntry.Block entry) throws IOException {
    long suspects = content.suspects().additions();
    if (suspects != seenSuspects) {
      isCompleteBySlot.clear();
    }
    Boolean isComplete = isCompleteBySlot.get(entry.lastSlot());
    if (isComplete == null) {
      isComplete = content.isIntact(entry.block());
      isCompleteBySlot.put(entry.lastSlot(), isComplete);
      suspects = content.suspects().additions(); // the read itself may have added the slot
    }
    seenSuspects = suspects;
    return isComplete;
  }

  /// Discards the kept shreds, because the ledger belongs to this cluster.
  void onChainContinued() {
    isChainContinued = true;
    kept.clear();
  }

  /// Passes the kept shreds to `sink`, because the ledger has been moved aside.
  void onMovedAside(StoredShreds sink) {
    isCompleteBySlot.clear();
    kept.forEach(each -> sink.shred(each.timeNs(), each.shred().array()));
    kept.clear();
  }

  long rejected() {
    return rejected.get();
  }
}
