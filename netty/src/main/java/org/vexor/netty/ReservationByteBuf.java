package org.vexor.netty;

/// A `ByteBuf` view of the space that a port has reserved for one outgoing datagram. Any Netty
/// buffer can copy its bytes into a `ByteBuf` without allocating, whereas copying into a
/// `ByteBuffer` may allocate. The port owns the memory, so releasing this buffer has no effect.
final class ReservationByteBuf extends SegmentByteBuf {
  @Override
  protected void deallocate() {}
}
