package org.vexor.linux.xdp;

import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.MemorySegment;
import org.apiguardian.api.API;

/// The fill ring (XDP_UMEM_FILL_RING), which gives the kernel free frames to receive into, as u64
/// addresses.
@API(status = API.Status.MAINTAINED)
public final class FillRing extends ProducerRing {
  /// @param memory the ring's mapping, or memory with the same layout
  /// @param size the number of entries, a power of two
  public FillRing(MemorySegment memory, RingOffsets offsets, int size) {
    super(memory, offsets, size);
  }

  /// Writes a frame's UMEM offset to reserved entry `index`.
  public void put(int index, long address) {
    memory.set(JAVA_LONG, slot(index, Long.BYTES), address);
  }
}
