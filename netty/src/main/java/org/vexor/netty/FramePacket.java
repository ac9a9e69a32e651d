package org.vexor.netty;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.socket.DatagramPacket;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;
import org.vexor.packet.Datagram;

/// A pooled `DatagramPacket` whose content is a frame, one of a packet engine's receive buffers.
///
/// The packet is recycled when its content is deallocated, provided that the packet itself has been
/// released, as `SimpleChannelInboundHandler` does. A handler that releases or writes only the
/// content may still read the packet's sender and recipient afterwards. Such a packet is therefore
/// left to the garbage collector, and a new packet is allocated for the recycled buffer. Nothing
/// else is allocated on the receive path, except for the address of a new sender.
final class FramePacket extends DatagramPacket {
  private static final InetSocketAddress PLACEHOLDER =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
  private static final VarHandle HOLDS;

  static {
    try {
      HOLDS = MethodHandles.lookup().findVarHandle(FramePacket.class, "holds", int.class);
    } catch (ReflectiveOperationException e) {
      throw new ExceptionInInitializerError(e);
    }
  }

  private final FramePool pool;
  private FrameByteBuf content;
  private InetSocketAddress recipient = PLACEHOLDER;
  private InetSocketAddress sender = PLACEHOLDER;
  private @Nullable FramePacket next;

  /// The number of references to the packet itself. Unlike [#refCnt], it does not change when the
  /// content is retained or released directly.
  private volatile int holds;

  FramePacket(FramePool pool, FrameByteBuf content) {
    // The superclass's fields are unused; the accessors are overridden.
    super(Unpooled.EMPTY_BUFFER, PLACEHOLDER, PLACEHOLDER);
    this.pool = pool;
    this.content = content;
  }

  /// Reinitializes this packet for a received datagram.
  ///
  /// @param frame the handle that [Datagram#retain] returned
  void init(Datagram datagram, long frame, InetSocketAddress to, InetSocketAddress from) {
    recipient = to;
    sender = from;
    HOLDS.set(this, 1);
    content.init(this, datagram, frame);
  }

  /// Called when the content is deallocated. Returns the frame to the engine, and recycles this
  /// packet or, if it is still referenced, only its buffer.
  void contentReleased(long frame) {
    pool.release(frame);
    if (holds <= 0) {
      pool.recycle(this);
    } else {
      pool.recycle(new FramePacket(pool, content));
      content = pool.releasedBuffer();
    }
  }

  /// Links this packet to the next one in the pool's stack of returned packets.
  void next(@Nullable FramePacket packet) {
    next = packet;
  }

  /// Unlinks and returns the next packet in the pool's stack of returned packets.
  @Nullable FramePacket takeNext() {
    FramePacket successor = next;
    next = null;
    return successor;
  }

  @Override
  public ByteBuf content() {
    return content;
  }

  @Override
  public InetSocketAddress sender() {
    return sender;
  }

  @Override
  public InetSocketAddress recipient() {
    return recipient;
  }

  @Override
  public int refCnt() {
    return content.refCnt();
  }

  @Override
  public FramePacket retain() {
    return retain(1);
  }

  @Override
  public FramePacket retain(int increment) {
    content.retain(increment);
    int _ = (int) HOLDS.getAndAdd(this, increment);
    return this;
  }

  @Override
  public boolean release() {
    return release(1);
  }

  @Override
  public boolean release(int decrement) {
    // Update holds first: releasing the content may call contentReleased, which reads holds.
    int _ = (int) HOLDS.getAndAdd(this, -decrement);
    return content.release(decrement);
  }

  @Override
  public FramePacket touch() {
    content.touch();
    return this;
  }

  @Override
  public FramePacket touch(Object hint) {
    content.touch(hint);
    return this;
  }

  @Override
  public String toString() {
    return "FramePacket(" + sender + " => " + recipient + ", " + content + ")";
  }
}
