package org.vexor.masque.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.EventLoop;
import org.vexor.masque.datagram.DatagramReceiver;

/// An HTTP request stream, on either side and over any HTTP version. Confined to the stream's event
/// loop.
public interface RequestStream {
  HttpVersion version();

  EventLoop eventLoop();

  ByteBufAllocator allocator();

  /// Queues body bytes.
  ///
  /// @param bytes released by the stream
  void write(ByteBuf bytes);

  /// Sends the queued bytes.
  void flush();

  /// Whether the write buffer is below its limit.
  boolean isWritable();

  /// Sets the write buffer limit in bytes, above which [#isWritable] returns false. A larger buffer
  /// absorbs bursts of payloads that would otherwise be dropped.
  default void setRoom(int bytes) {}

  /// Pauses or resumes reading. While reading is paused, flow control eventually stops the peer
  /// from sending.
  void setReading(boolean reading);

  /// Flushes, and closes the sending direction.
  void finish();

  /// Resets the stream in both directions. Does nothing if it is closed.
  void abort(StreamError error);

  /// Closes the receiving direction without discarding outbound data that is still queued. Call it
  /// after [#finish]. The default implementation aborts the whole stream instead.
  default void stopReceiving(StreamError error) {
    abort(error);
  }

  boolean isOpen();

  /// Returns whether both sides have negotiated QUIC DATAGRAM frames. The result can change to true
  /// when the peer's SETTINGS arrive.
  default boolean hasDatagrams() {
    return false;
  }

  /// The current maximum size of an HTTP Datagram, including its context ID; 0 without datagrams.
  default int maxDatagramBytes() {
    return 0;
  }

  /// Returns whether [#sendDatagram] would accept a datagram of this size although it exceeds
  /// [#maxDatagramBytes]. During path MTU discovery, such a datagram is buffered briefly, and is
  /// sent if the path turns out to carry it. Always false if called outside the event loop.
  default boolean holdsDatagram(int bytes) {
    return false;
  }

  /// Starts delivering datagrams to `receiver`. Datagrams that arrived earlier and were buffered
  /// are delivered during this call.
  default void acceptDatagrams(DatagramReceiver receiver) {}

  /// Makes any datagram for this request abort the stream.
  default void refuseDatagrams() {}

  /// Sends an HTTP Datagram, without a delivery guarantee. [#hasDatagrams] must be true. No flush
  /// is needed.
  ///
  /// @param payload the bytes after the context ID. They are consumed if the datagram is queued.
  ///   The caller must release the buffer.
  /// @return false if the queue is full or the datagram is too large
  default boolean sendDatagram(long contextId, ByteBuf payload) {
    return false;
  }
}
