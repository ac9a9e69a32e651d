package org.vexor.masque.http;

import io.netty.buffer.ByteBuf;

/// Receives the events of a request stream, on its event loop.
public interface StreamListener {
  /// Called with body bytes, which are valid only during the call unless retained.
  void data(ByteBuf bytes);

  /// Called after a batch of data; the time to flush.
  default void dataRead() {}

  /// The peer closed its sending direction cleanly.
  void finished();

  /// The peer reset the stream, with an error code of its HTTP version.
  void aborted(long code);

  /// The peer stopped reading, but may still send. Detected by a later write.
  default void stopped() {
    aborted(StreamError.CANCELLED.http3());
  }

  /// [RequestStream#isWritable] has become true again.
  default void writable() {}

  /// The maximum datagram size has changed.
  default void maxDatagramChanged() {}

  /// The stream is closed. Always called, and always last.
  void closed();
}
