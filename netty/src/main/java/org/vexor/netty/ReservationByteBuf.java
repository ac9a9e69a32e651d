package org.vexor.netty;

/// A `ByteBuf` view of a send reservation. Any Netty buffer can copy itself into this without
/// allocating, which is not true for a `ByteBuffer`. The port owns the memory, so releasing has no
/// effect.
final class ReservationByteBuf extends SegmentByteBuf {
  @Override
  protected void deallocate() {}
}
