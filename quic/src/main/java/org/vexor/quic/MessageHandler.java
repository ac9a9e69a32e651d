package org.vexor.quic;

import org.vexor.quic.message.MessageReceiver;
import org.vexor.quic.message.MessageSink;

/// Receives the events of a connection whose peer sends one message per unidirectional stream.
/// Methods are called on its event loop and must not block.
public interface MessageHandler extends MessageSink {
  /// Called when the handshake is complete and the peer is authenticated.
  ///
  /// @param receiver is read automatically when packets arrive. If the allowance grows at another
  ///   time, the application reads and flushes it
  void opened(QuicConnection connection, MessageReceiver receiver);

  /// Called when a read has used up the allowance, so that more streams may be readable.
  default void exhausted() {}

  /// Called last, when the connection has closed or failed to open.
  void closed(QuicConnection connection, CloseReason reason);
}
