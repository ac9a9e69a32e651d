package org.vexor.turbine.block;

import java.util.List;
import org.vexor.solana.entry.BlockComponent;
import org.vexor.solana.entry.BlockComponent.UpdateParent;
import org.vexor.turbine.erasure.ReedSolomon;
import org.vexor.turbine.fec.FecSet;

/// Cuts the data shreds of a slot into its batches. Scratch memory, one owner.
final class Batches {
  private final Deshredder deshredder = new Deshredder();

  /// Takes a batch whose every shred is there.
  @FunctionalInterface
  interface Sink {
    /// One batch.
    ///
    /// @param lastIndex the shred that ends it
    /// @param bytes lent until this returns, `length` of them count
    void batch(int lastIndex, byte[] bytes, int length);
  }

  /// Shows each whole batch in order.
  ///
  /// @param gap told of shreds that are missing before what comes next
  void walk(List<FecSet> sets, Runnable gap, Sink sink) {
    walk(sets, gap, sink, false);
  }

  /// @param skipsEntries whether a batch that starts with a nonzero entry count is reported as
  ///   empty, which saves copying it
  private void walk(List<FecSet> sets, Runnable gap, Sink sink, boolean skipsEntries) {
    deshredder.clear();
    int next = 0;
    boolean inBatch = true; // whether all of the batch so far was there
    boolean isFirstShred = true;
    boolean isSkipped = false;
    for (FecSet set : sets) {
      int places = set.dataCount() < 0 ? ReedSolomon.MAX_DATA : set.dataCount();
      for (int place = 0; place < places; place++) {
        int index = set.fecSetIndex() + place;
        if (!set.hasData(place) || index < next) {
          continue;
        }
        if (index > next) {
          gap.run();
          deshredder.clear();
          inBatch = false;
        }
        next = index + 1;
        byte[] bytes = set.dataBytes();
        int base = set.dataOffset(place);
        if (isFirstShred) {
          isSkipped = skipsEntries && Deshredder.startsWithEntries(bytes, base);
        }
        boolean endsBatch =
            isSkipped ? Deshredder.endsBatch(bytes, base) : deshredder.add(bytes, base);
        if (endsBatch) {
          if (inBatch) {
            sink.batch(index, deshredder.bytes(), isSkipped ? 0 : deshredder.length());
          }
          inBatch = true;
        }
        isFirstShred = endsBatch;
      }
    }
  }

  /// How many batches come before the last update of the parent, and are void; 0 if there is none.
  int beforeUpdateOfParent(List<FecSet> sets) {
    int[] counts = new int[2]; // all so far, those before the update
    walk(
        sets,
        () -> {},
        (index, bytes, length) -> {
          if (length >= Long.BYTES && isZero(bytes) && isUpdate(bytes, length)) {
            counts[1] = counts[0];
          }
          counts[0]++;
        },
        true);
    return counts[1];
  }

  private static boolean isZero(byte[] bytes) {
    for (int i = 0; i < Long.BYTES; i++) {
      if (bytes[i] != 0) {
        return false;
      }
    }
    return true;
  }

  private static boolean isUpdate(byte[] bytes, int length) {
    return BlockComponent.readMarker(bytes, 0, length) instanceof UpdateParent;
  }
}
