package org.vexor.turbine.fec;

import static org.vexor.turbine.shred.ShredLayout.CODE_SHRED_BYTES;
import static org.vexor.turbine.shred.ShredLayout.SET_SHREDS;

import java.util.ArrayDeque;

/// A pool of slabs, which are arrays that hold 32 shreds. Larger slabs, for the FEC sets of old
/// clusters, are allocated on demand and not pooled. Not thread-safe.
final class SlabPool {
  /// The space for each shred in a slab.
  static final int ROW_BYTES = CODE_SHRED_BYTES;

  static final int SLAB_BYTES = SET_SHREDS * ROW_BYTES;

  private final ArrayDeque<byte[]> free;
  private final int maxFree;
  private long usedBytes;

  /// Creates an empty pool.
  ///
  /// @param maxFree the maximum number of free slabs to keep
  SlabPool(int maxFree) {
    this.maxFree = maxFree;
    free = new ArrayDeque<>(maxFree);
  }

  /// Returns a slab with space for at least `rows` shreds. Its content is undefined.
  byte[] take(int rows) {
    byte[] slab;
    if (rows > SET_SHREDS) {
      slab = new byte[rows * ROW_BYTES];
    } else {
      byte[] pooled = free.pollLast();
      slab = pooled == null ? new byte[SLAB_BYTES] : pooled;
    }
    usedBytes += slab.length;
    return slab;
  }

  void release(byte[] slab) {
    usedBytes -= slab.length;
    if (slab.length == SLAB_BYTES && free.size() < maxFree) {
      free.addLast(slab);
    }
  }

  /// Returns the total size of the slabs that were taken and not yet released.
  long usedBytes() {
    return usedBytes;
  }
}
