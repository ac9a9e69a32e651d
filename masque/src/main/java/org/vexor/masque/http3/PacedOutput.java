package org.vexor.masque.http3;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.handler.codec.http3.DefaultHttp3DataFrame;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/// Writes a stream's body in small parts, at the stated capacity of its connection's link. The
/// congestion window of such a connection would let a whole buffer overflow the path's queue. Each
/// stream reserves one part at a time, so streams take turns. Event loop only.
final class PacedOutput {
  /// The capacity is reserved in parts of this size, about three packets.
  private static final int PART_BYTES = 4_000;

  private static final int MAX_WRITABLE_BYTES = 32 << 10;

  private final Http3Connection connection;
  private final Channel channel;
  private final Runnable onDrained;
  private final Queue<ByteBuf> queue = new ArrayDeque<>(0);
  private long queuedBytes;

  /// @param onDrained called when the last part has been written after a wait
  PacedOutput(Http3Connection connection, Channel channel, Runnable onDrained) {
    this.connection = connection;
    this.channel = channel;
    this.onDrained = onDrained;
  }

  boolean isEmpty() {
    return queue.isEmpty();
  }

  boolean isWritable() {
    return queuedBytes <= MAX_WRITABLE_BYTES;
  }

  /// Takes ownership of the buffer.
  void write(ByteBuf bytes) {
    queue.add(bytes);
    count(bytes.readableBytes());
    if (queue.size() == 1) {
      writeUntilPause();
    }
  }

  /// Releases the bytes that were not written.
  void discard() {
    queue.forEach(ByteBuf::release);
    queue.clear();
    count(-queuedBytes);
  }

  private void count(long bytes) {
    queuedBytes += bytes;
    connection.addPacedBytes(bytes);
  }

  private void writeUntilPause() {
    while (!queue.isEmpty()) {
      long waitNs = connection.quic().reserveLinkCapacity(nextPartBytes());
      if (waitNs > 0) {
        var _ = channel.eventLoop().schedule(this::resume, waitNs, TimeUnit.NANOSECONDS);
        return;
      }
      writePart();
    }
  }

  private void resume() {
    if (!channel.isOpen() || queue.isEmpty()) {
      discard();
      return;
    }
    writePart();
    writeUntilPause();
    channel.flush();
    if (queue.isEmpty()) {
      onDrained.run();
    }
  }

  private int nextPartBytes() {
    return Math.min(PART_BYTES, queue.element().readableBytes());
  }

  private void writePart() {
    ByteBuf part = queue.element().readRetainedSlice(nextPartBytes());
    count(-part.readableBytes());
    var _ = channel.write(new DefaultHttp3DataFrame(part), channel.voidPromise());
    // The write can call listeners, which may add to the queue or discard it.
    if (!queue.isEmpty() && !queue.element().isReadable()) {
      queue.remove().release();
    }
  }
}
