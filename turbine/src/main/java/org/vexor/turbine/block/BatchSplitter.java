package org.vexor.turbine.block;

import java.util.List;
import org.vexor.solana.entry.BlockComponent;
import org.vexor.solana.entry.BlockComponent.UpdateParent;
import org.vexor.turbine.erasure.ReedSolomon;
import org.vexor.turbine.fec.FecSet;

/// Splits the data shreds of a slot into entry batches. Reusable; not thread-safe.
final class BatchSplitter {
  /// The length that is reported for a batch of entries that was not copied.
  static final int SKIPPED = -1;

  private final Deshredder deshredder = new Deshredder();

  /// Receives each complete batch.
  @FunctionalInterface
  interface Sink {
    /// Handles a batch.
    ///
    /// @param lastIndex the index of the data shred that ends the batch
    /// @param bytes holds the batch in its first `length` bytes; valid until this method returns
    void batch(int lastIndex, byte[] bytes, int length);
  }

  /// Passes each complete batch to `sink`, in order.
  ///
  /// @param onGap called at each position where data shreds are missing
  /// @param skipsEntries if true, a batch that visibly starts with a nonzero entry count is
  ///   reported as [#SKIPPED], which saves copying it when the caller looks only for block markers
  void forEachBatch(List<FecSet> sets, Runnable onGap, Sink sink, boolean skipsEntries) {
    deshredder.clear();
    int nextIndex = 0;
    boolean isContiguous = true; // whether the current batch has no gap so far
    boolean isFirstShred = true;
    boolean isSkipped = false;
    for (FecSet set : sets) {
      int positions = set.dataCount() < 0 ? ReedSolomon.MAX_DATA : set.dataCount();
      for (int position = 0; position < positions; position++) {
        int index = set.fecSetIndex() + position;
        if (!set.hasData(position) || index < nextIndex) {
          continue;
        }
        if (index > nextIndex) {
          onGap.run();
          deshredder.clear();
          isContiguous = false;
        }
        nextIndex = index + 1;
        byte[] bytes = set.dataBytes();
        int base = set.dataOffset(position);
        if (isFirstShred) {
          isSkipped = skipsEntries && Deshredder.startsWithEntries(bytes, base);
        }
        boolean endsBatch =
            isSkipped ? Deshredder.endsBatch(bytes, base) : deshredder.add(bytes, base);
        if (endsBatch) {
          if (isContiguous) {
            sink.batch(index, deshredder.bytes(), isSkipped ? SKIPPED : deshredder.length());
          }
          isContiguous = true;
        }
        isFirstShred = endsBatch;
      }
    }
  }

  /// Returns the number of batches that precede the slot's last `UpdateParent` marker, or 0 if
  /// there is no such marker. A leader sends the marker when it switches to another parent block,
  /// which discards all earlier batches of the slot.
  int countBeforeUpdateParent(List<FecSet> sets) {
    // Element 0 counts the batches so far. Element 1 is that count at the last marker.
    int[] counts = new int[2];
    forEachBatch(
        sets,
        () -> {},
        (index, bytes, length) -> {
          if (length >= Long.BYTES && hasZeroEntryCount(bytes) && isUpdateParent(bytes, length)) {
            counts[1] = counts[0];
          }
          counts[0]++;
        },
        true);
    return counts[1];
  }

  private static boolean hasZeroEntryCount(byte[] bytes) {
    for (int i = 0; i < Long.BYTES; i++) {
      if (bytes[i] != 0) {
        return false;
      }
    }
    return true;
  }

  private static boolean isUpdateParent(byte[] bytes, int length) {
    return BlockComponent.readMarker(bytes, 0, length) instanceof UpdateParent;
  }
}
