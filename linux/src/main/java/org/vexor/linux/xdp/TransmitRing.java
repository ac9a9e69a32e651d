package org.vexor.linux.xdp;

import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.MemorySegment;

/// The TX ring (XDP_TX_RING), with a struct xdp_desc for each packet to send.
public final class TransmitRing extends ProducerRing {
  /// @param memory the ring's mapping, or memory with the same layout
  /// @param size the number of entries, a power of two
  public TransmitRing(MemorySegment memory, RingOffsets offsets, int size) {
    super(memory, offsets, size);
  }

  /// Writes a packet descriptor to reserved entry `index`. The kernel owns the frame until it
  /// appears on the completion ring.
  ///
  /// @param address the UMEM offset of the Ethernet header, anywhere in a frame
  /// @param length must stay within the frame, and within the MTU plus header; longer packets are
  ///   completed but never sent
  public void put(int index, long address, int length) {
    long slot = slot(index, XdpLayouts.DESCRIPTOR_BYTES);
    memory.set(JAVA_LONG, slot + XdpLayouts.DESCRIPTOR_ADDRESS, address);
    // One little-endian store sets the length and zeroes the options field after it.
    memory.set(JAVA_LONG, slot + XdpLayouts.DESCRIPTOR_LENGTH, length);
  }
}
