package org.vexor.netty;

import io.netty.buffer.ByteBuf;
import io.netty.util.ResourceLeakDetector;
import io.netty.util.ResourceLeakDetectorFactory;
import io.netty.util.ResourceLeakTracker;
import org.jspecify.annotations.Nullable;
import org.vexor.packet.Datagram;

/// A buffer over a retained engine frame, which is returned on the last release. Its capacity is
/// the datagram's length and cannot grow.
final class FrameByteBuf extends SegmentByteBuf {
  private static final ResourceLeakDetector<ByteBuf> LEAKS =
      ResourceLeakDetectorFactory.instance().newResourceLeakDetector(ByteBuf.class);

  private @Nullable FramePacket packet;
  private @Nullable ResourceLeakTracker<ByteBuf> leak;
  private long frame;

  /// Creates an unused buffer with a reference count of 0.
  FrameByteBuf() {
    setRefCnt(0);
  }

  /// Reinitializes this as the content of `message`, with one reference and the whole datagram
  /// readable.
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
