package org.vexor.linux.xdp;

import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.MemorySegment;

/// The fill ring (XDP_UMEM_FILL_RING), which gives the kernel free frames to receive into, as u64
/// addresses.
public final class FillRing extends ProducerRing {
  /// @param memory the ring's mapping, or memory with the same layout
  /// @param size the number of entries, a power of two
  public FillRing(MemorySegment memory, RingOffsets offsets, int size) {
    super(memory, offsets, size);
  }

  /// Writes the UMEM offsets of `count` frames to the first reserved entries.
  public void put(long[] addresses, int count) {
    int first = Math.min(count, entriesBeforeWrap());
    MemorySegment.copy(addresses, 0, memory, JAVA_LONG, slot(0, Long.BYTES), first);
    MemorySegment.copy(addresses, first, memory, JAVA_LONG, slot(first, Long.BYTES), count - first);
  }

  /// Writes a frame's UMEM offset to reserved entry `index`.
  public void put(int index, long address) {
    memory.set(JAVA_LONG, slot(index, Long.BYTES), address);
  }
}
