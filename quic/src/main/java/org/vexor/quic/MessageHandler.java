package org.vexor.quic;

import org.apiguardian.api.API;
import org.vexor.quic.message.MessageReceiver;
import org.vexor.quic.message.MessageSink;

/// Receives the events of a connection whose peer sends one message per unidirectional stream.
/// Methods are called on its event loop and must not block.
@API(status = API.Status.STABLE)
public interface MessageHandler extends MessageSink {
  /// Called when the handshake is complete and the peer is authenticated.
  ///
  /// @param receiver the reader of the connection's messages, which runs automatically when packets
  ///   arrive. If [#allowance] grows at any other time, the application must call
  ///   [MessageReceiver#read] and then [MessageReceiver#flush] itself. It must also call
  ///   [MessageReceiver#expire] periodically to enforce the message timeout
  void opened(QuicConnection connection, MessageReceiver receiver);

  /// Called when reading has stopped because [#allowance] is used up. More streams may be waiting
  /// to be read.
  default void exhausted() {}

  /// Called last, when the connection has closed or failed to open.
  void closed(QuicConnection connection, CloseReason reason);
}
