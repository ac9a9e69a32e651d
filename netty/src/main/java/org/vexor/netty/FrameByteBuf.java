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
  private static final ResourceLeakDetector<ByteBuf> LEAK_DETECTOR =
      ResourceLeakDetectorFactory.instance().newResourceLeakDetector(ByteBuf.class);

  private @Nullable FramePacket packet;
  private @Nullable ResourceLeakTracker<ByteBuf> leakTracker;
  private long frame;

  /// Creates a buffer that wraps nothing and has a reference count of 0 until [#init] is called.
  FrameByteBuf() {
    setRefCnt(0);
  }

  /// Reinitializes this buffer as the content of `message`, with one reference and the whole
  /// datagram readable.
  ///
  /// @param retainedFrame the frame handle that [Datagram#retain] returned
  void init(FramePacket message, Datagram datagram, long retainedFrame) {
    packet = message;
    frame = retainedFrame;
    wrap(datagram.segment(), datagram.offset(), datagram.length());
    leakTracker = LEAK_DETECTOR.track(this);
  }

  @Override
  public ByteBuf touch() {
    if (leakTracker != null) {
      leakTracker.record();
    }
    return this;
  }

  @Override
  public ByteBuf touch(Object hint) {
    if (leakTracker != null) {
      leakTracker.record(hint);
    }
    return this;
  }

  @Override
  protected void deallocate() {
    if (leakTracker != null) {
      boolean _ = leakTracker.close(this);
      leakTracker = null;
    }
    FramePacket message = packet;
    packet = null;
    if (message != null) {
      message.contentReleased(frame);
    }
  }
}
