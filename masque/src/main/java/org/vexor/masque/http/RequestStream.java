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

  /// Sets the write buffer limit of [#isWritable], in bytes, to absorb bursts that would be
  /// dropped.
  default void setRoom(int bytes) {}

  /// Pauses or resumes reading; a pause lets flow control stop the peer.
  void setReading(boolean reading);

  /// Flushes, and closes the sending direction.
  void finish();

  /// Resets the stream in both directions. Does nothing if it is closed.
  void abort(StreamError error);

  /// Closes the receiving direction while queued data is still delivered. Call it after [#finish].
  default void stopReceiving(StreamError error) {
    abort(error);
  }

  boolean isOpen();

  /// Whether both sides have negotiated QUIC DATAGRAM frames. It can become true when the peer's
  /// SETTINGS arrive.
  default boolean hasDatagrams() {
    return false;
  }

  /// The current maximum size of an HTTP Datagram, including its context ID; 0 without datagrams.
  default int maxDatagramBytes() {
    return 0;
  }

  /// Whether a datagram above [#maxDatagramBytes] is accepted anyway: during path MTU discovery it
  /// is held briefly, and sent if it turns out to fit. Always false off the event loop.
  default boolean holdsDatagram(int bytes) {
    return false;
  }

  /// Starts delivering datagrams to `receiver`. Buffered ones are delivered during this call.
  default void acceptDatagrams(DatagramReceiver receiver) {}

  /// Makes any datagram for this request abort the stream.
  default void refuseDatagrams() {}

  /// Sends an HTTP Datagram unreliably. It needs no flush, and requires [#hasDatagrams].
  ///
  /// @param payload the bytes after the context ID; consumed if queued, and released by the caller
  /// @return false if the queue is full or the datagram is too large
  default boolean sendDatagram(long contextId, ByteBuf payload) {
    return false;
  }
}
