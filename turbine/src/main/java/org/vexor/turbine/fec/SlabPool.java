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
  private final int keep;
  private long lentBytes;

  /// Creates an empty pool.
  ///
  /// @param maxFree the maximum number of free slabs to keep
  SlabPool(int keep) {
    this.keep = keep;
    free = new ArrayDeque<>(keep);
  }

  byte[] take(int rows) {
    byte[] slab;
    if (rows > SET_SHREDS) {
      slab = new byte[rows * ROW_BYTES];
    } else {
      byte[] used = free.pollLast();
      slab = used == null ? new byte[SLAB_BYTES] : used;
    }
    lentBytes += slab.length;
    return slab;
  }

  void giveBack(byte[] slab) {
    lentBytes -= slab.length;
    if (slab.length == SLAB_BYTES && free.size() < keep) {
      free.addLast(slab);
    }
  }

  long lentBytes() {
    return lentBytes;
  }
}
