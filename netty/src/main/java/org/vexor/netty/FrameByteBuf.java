package org.vexor.netty;

import io.netty.buffer.ByteBuf;
import io.netty.util.ResourceLeakDetector;
import io.netty.util.ResourceLeakDetectorFactory;
import io.netty.util.ResourceLeakTracker;
import org.jspecify.annotations.Nullable;
import org.vexor.packet.Datagram;

/// A `ByteBuf` over a frame, which is one of a packet engine's receive buffers. The last release
/// returns the frame to the engine. The capacity is the datagram's length and cannot grow.
final class FrameByteBuf extends SegmentByteBuf {
  private static final ResourceLeakDetector<ByteBuf> LEAKS =
      ResourceLeakDetectorFactory.instance().newResourceLeakDetector(ByteBuf.class);

  private @Nullable FramePacket packet;
  private @Nullable ResourceLeakTracker<ByteBuf> leak;
  private long frame;

  /// Creates a buffer that wraps nothing and has a reference count of 0 until [#init] is called.
  FrameByteBuf() {
    setRefCnt(0);
  }

  /// Reinitializes this buffer as the content of `message`, with one reference and the whole
  /// datagram readable.
  ///
  /// @param retained the frame handle that [Datagram#retain] returned
  void init(FramePacket message, Datagram datagram, long retained) {
    packet = message;
    frame = retained;
    wrap(datagram.segment(), datagram.offset(), datagram.length());
    leak = LEAKS.track(this);
  }

  @Override
  public ByteBuf touch() {
    if (leak != null) {
      leak.record();
    }
    return this;
  }

  @Override
  public ByteBuf touch(Object hint) {
    if (leak != null) {
      leak.record(hint);
    }
    return this;
  }

  @Override
  protected void deallocate() {
    if (leak != null) {
      boolean _ = leak.close(this);
      leak = null;
    }
    FramePacket message = packet;
    packet = null;
    if (message != null) {
      message.contentReleased(frame);
    }
  }
}
