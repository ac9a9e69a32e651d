package org.vexor.linux.xdp;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.MemorySegment;

/// The RX ring (XDP_RX_RING), with a struct xdp_desc for each received packet.
public final class ReceiveRing extends ConsumerRing {
  /// A copy of some descriptors, as two little-endian longs each.
  private long[] descriptors = {};

  /// @param memory the ring's mapping, or memory with the same layout
  /// @param size the number of entries, a power of two
  public ReceiveRing(MemorySegment memory, RingOffsets offsets, int size) {
    super(memory, offsets, size);
  }

  /// Returns the UMEM offset of the Ethernet header of available entry `index`. The caller now owns
  /// its frame ([Umem#frameOf]), and returns it through the fill ring.
  public long address(int index) {
    return memory.get(
        JAVA_LONG, slot(index, XdpLayouts.DESCRIPTOR_BYTES) + XdpLayouts.DESCRIPTOR_ADDRESS);
  }

  /// Reads the [#address] and [#length] of the first `count` available entries.
  public void read(long[] addresses, int[] lengths, int count) {
    if (descriptors.length < 2 * count) {
      descriptors = new long[2 * addresses.length];
    }
    int first = Math.min(count, entriesBeforeWrap());
    copy(0, first);
    copy(first, count - first);
    for (int i = 0; i < count; i++) {
      addresses[i] = descriptors[2 * i];
      lengths[i] = (int) descriptors[2 * i + 1];
    }
  }

  private void copy(int index, int count) {
    long offset = slot(index, XdpLayouts.DESCRIPTOR_BYTES);
    MemorySegment.copy(memory, JAVA_LONG, offset, descriptors, 2 * index, 2 * count);
  }

  /// Returns the packet length of available entry `index`.
  public int length(int index) {
    return memory.get(
        JAVA_INT, slot(index, XdpLayouts.DESCRIPTOR_BYTES) + XdpLayouts.DESCRIPTOR_LENGTH);
  }
}
