package org.vexor.masque.http;

import io.netty.buffer.ByteBuf;
import org.apiguardian.api.API;

/// Receives the events of a request stream, on its event loop.
@API(status = API.Status.STABLE)
public interface StreamListener {
  /// Called with body bytes. The buffer is valid only during the call, unless the listener retains
  /// it.
  void data(ByteBuf bytes);

  /// Called after each batch of data, so that the listener can flush its output.
  default void dataRead() {}

  /// Called when the peer has closed its sending direction cleanly.
  void finished();

  /// Called when the peer has reset the stream.
  ///
  /// @param code the error code, as defined by the stream's HTTP version
  void aborted(long code);

  /// Called when the peer has stopped reading (QUIC STOP_SENDING), although it may still send data.
  /// This may be detected only when a later write fails. The default implementation calls
  /// [#aborted].
  default void stopped() {
    aborted(StreamError.CANCELLED.http3());
  }

  /// Called when [RequestStream#isWritable] has become true again.
  default void writable() {}

  /// Called when [RequestStream#maxDatagramBytes] has changed.
  default void maxDatagramChanged() {}

  /// Called when the stream has closed, for whatever reason. No other calls follow.
  void closed();
}
