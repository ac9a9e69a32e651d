package org.vexor.linux.xdp;

import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.MemorySegment;

/// The completion ring (XDP_UMEM_COMPLETION_RING), on which the kernel returns transmitted frames
/// as u64 addresses.
public final class CompletionRing extends ConsumerRing {
  /// @param memory the ring's mapping, or memory with the same layout
  /// @param size the number of entries, a power of two
  public CompletionRing(MemorySegment memory, RingOffsets offsets, int size) {
    super(memory, offsets, size);
  }

  /// Returns the address in available entry `index`, as it was put on the transmit ring.
  public long address(int index) {
    return memory.get(JAVA_LONG, slot(index, Long.BYTES));
  }
}
