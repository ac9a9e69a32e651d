package org.vexor.masque.ip.port;

import io.netty.buffer.ByteBuf;
import io.netty.channel.EventLoop;
import io.netty.util.internal.PlatformDependent;
import java.util.Queue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;

/// A bounded queue that accepts packets from any thread, and delivers them in batches on one event
/// loop.
public final class PacketQueue {
  /// The capacity in packets, which is a few milliseconds of traffic on a fast link. A longer queue
  /// would only add latency.
  private static final int CAPACITY = 1_024;

  private final EventLoop loop;
  private final Consumer consumer;
  private final Queue<ByteBuf> queue = PlatformDependent.newFixedMpscQueue(CAPACITY);
  private final AtomicBoolean drainScheduled = new AtomicBoolean();
  private final LongAdder drops;
  private volatile boolean closed;

  /// Whether packets were delivered since the last `packetsRead` call. Confined to the event loop.
  private boolean needsFlush;

  /// Receives the packets on the event loop.
  public interface Consumer {
    /// Called with a packet, which is valid only during the call.
    void packet(ByteBuf packet);

    /// Called after each batch of packets, so that the consumer can flush its output.
    void packetsRead();
  }

  /// Creates a queue that calls `consumer` on `loop`.
  ///
  /// @param drops incremented for each packet that [#add] rejects because the queue is full or
  ///   closed, or that is still queued at [#close] or when the event loop terminates
  public PacketQueue(EventLoop loop, Consumer consumer, LongAdder drops) {
    this.loop = loop;
    this.consumer = consumer;
    this.drops = drops;
  }

  /// Queues a copy of a packet, or drops it if the queue is full or closed. If the queue is open
  /// and the caller is on the event loop, the packet is delivered immediately instead.
  public void add(ByteBuf packet) {
    if (loop.inEventLoop() && !closed) {
      consumer.packet(packet);
      needsFlush = true;
      scheduleDrain();
      return;
    }
    int length = packet.readableBytes();
    ByteBuf copy =
        packet.alloc().directBuffer(length).writeBytes(packet, packet.readerIndex(), length);
    if (closed || !queue.offer(copy)) {
      boolean _ = copy.release();
      drops.increment();
    } else {
      scheduleDrain();
    }
  }

  private void scheduleDrain() {
    if (drainScheduled.compareAndSet(false, true)) {
      try {
        loop.execute(this::drain);
      } catch (RejectedExecutionException _) {
        // The event loop has shut down, but may still be running an earlier drain. The queue allows
        // only one consumer, so discard the packets after termination.
        closed = true;
        var _ = loop.terminationFuture().addListener(_ -> discardQueued());
      }
    }
  }

  private synchronized void discardQueued() {
    drainScheduled.set(false);
    for (ByteBuf packet = queue.poll(); packet != null; packet = queue.poll()) {
      boolean _ = packet.release();
      drops.increment();
    }
  }

  private void drain() {
    // Clear the flag before polling, so that a packet added after the last poll schedules another
    // drain.
    drainScheduled.set(false);
    for (int i = 0; i < CAPACITY; i++) {
      ByteBuf packet = queue.poll();
      if (packet == null) {
        break;
      }
      if (closed) {
        drops.increment();
      } else {
        consumer.packet(packet);
        needsFlush = true;
      }
      boolean _ = packet.release();
    }
    if (needsFlush) {
      needsFlush = false;
      consumer.packetsRead();
    }
    if (!queue.isEmpty()) {
      scheduleDrain();
    }
  }

  /// Closes the queue. Packets that are still queued, or are added later, are discarded and counted
  /// as drops. Thread-safe.
  public void close() {
    closed = true;
    scheduleDrain();
  }
}
