package org.vexor.linux.xdp;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.MemorySegment;
import org.apiguardian.api.API;

/// The RX ring (XDP_RX_RING), with a struct xdp_desc for each received packet.
@API(status = API.Status.MAINTAINED)
public final class ReceiveRing extends ConsumerRing {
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

  /// Returns the packet length of available entry `index`.
  public int length(int index) {
    return memory.get(
        JAVA_INT, slot(index, XdpLayouts.DESCRIPTOR_BYTES) + XdpLayouts.DESCRIPTOR_LENGTH);
  }
}
