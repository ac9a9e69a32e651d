package org.vexor.quic.message;

import java.nio.ByteBuffer;
import org.apiguardian.api.API;

/// Receives the messages of one connection, each of which is the content of one unidirectional
/// stream. Methods are called on the connection's event loop.
@API(status = API.Status.STABLE)
public interface MessageSink {
  /// Why a stream yielded no message.
  enum Refusal {
    /// The stream ended without data.
    EMPTY,

    /// The stream exceeded the maximum message size.
    TOO_LARGE,

    /// The peer reset the stream, or reading it failed for another reason.
    RESET,

    /// The stream timed out before its end.
    TOO_SLOW
  }

  /// Returns how many streams may be read now. Any further streams stay unread, and keep counting
  /// against the peer's stream limit.
  int allowance();

  /// Called with a complete message, which is valid only during the call.
  void message(ByteBuffer bytes);

  /// Called for a stream that yielded no message.
  void refused(Refusal reason);
}
