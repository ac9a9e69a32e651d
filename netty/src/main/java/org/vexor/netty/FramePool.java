package org.vexor.netty;

import io.netty.util.concurrent.ThreadAwareExecutor;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;
import org.vexor.packet.Datagram;
import org.vexor.packet.PacketEngine;

/// Recycles the [FramePacket]s of one event loop. The pool never holds more packets than the engine
/// has frames (receive buffers).
///
/// Only the event loop borrows packets, but any thread may return one. Other threads push packets
/// onto a lock-free stack. The event loop removes that whole stack at once, which avoids the ABA
/// problem.
final class FramePool {
  private static final VarHandle RETURNED;

  static {
    try {
      RETURNED =
          MethodHandles.lookup().findVarHandle(FramePool.class, "returned", FramePacket.class);
    } catch (ReflectiveOperationException e) {
      throw new ExceptionInInitializerError(e);
    }
  }

  private final PacketEngine engine;
  private final ThreadAwareExecutor executor;
  private final ArrayDeque<FramePacket> free = new ArrayDeque<>();
  private final FrameByteBuf releasedBuffer = new FrameByteBuf();

  /// The top of the stack of packets that other threads have returned.
  private volatile @Nullable FramePacket returned;

  FramePool(PacketEngine engine, ThreadAwareExecutor executor) {
    this.engine = engine;
    this.executor = executor;
  }

  /// Returns a packet that wraps a retained frame. Call on the event loop.
  ///
  /// @param frame the result of [Datagram#retain]
  FramePacket borrow(
      Datagram datagram, long frame, InetSocketAddress recipient, InetSocketAddress sender) {
    FramePacket packet = take();
    packet.init(datagram, frame, recipient, sender);
    return packet;
  }

  /// Returns a frame to the engine. Thread-safe.
  void release(long frame) {
    engine.release(frame);
  }

  /// Returns a buffer whose reference count is always 0. A packet that is still referenced after
  /// its own buffer was recycled uses this one as its content.
  FrameByteBuf releasedBuffer() {
    return releasedBuffer;
  }

  /// Returns an unreferenced packet to the pool. Thread-safe.
  void recycle(FramePacket packet) {
    if (executor.isExecutorThread(Thread.currentThread())) {
      free.push(packet);
      return;
    }
    FramePacket head;
    do {
      head = returned;
      packet.next(head);
    } while (!RETURNED.compareAndSet(this, head, packet));
  }

  private FramePacket take() {
    if (free.isEmpty() && returned != null) {
      var packet = (FramePacket) RETURNED.getAndSet(this, (FramePacket) null);
      while (packet != null) {
        free.push(packet);
        packet = packet.takeNext();
      }
    }
    FramePacket packet = free.poll();
    return packet == null ? new FramePacket(this, new FrameByteBuf()) : packet;
  }
}
