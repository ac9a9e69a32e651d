package org.vexor.quic;

import java.time.Duration;
import java.util.Optional;
import org.vexor.quic.message.MessageReceiver;
import org.vexor.quic.message.ReadBatchListener;

/// Reads the messages of a connection and passes them to its [MessageHandler].
final class MessageDriver implements ConnectionHandler, ReadBatchListener {
  private final MessageHandler handler;
  private final int maxBytes;
  private final Duration timeout;
  private Optional<MessageReceiver> receiver = Optional.empty();

  MessageDriver(MessageHandler handler, int maxBytes, Duration timeout) {
    this.handler = handler;
    this.maxBytes = maxBytes;
    this.timeout = timeout;
  }

  @Override
  public void opened(QuicConnection connection) {
    var newReceiver =
        new MessageReceiver(connection.channel(), maxBytes, timeout.toNanos(), handler);
    receiver = Optional.of(newReceiver);
    connection.onTurn(this);
    handler.opened(connection, newReceiver);
  }

  @Override
  public void packetsCame() {
    if (receiver.isPresent() && receiver.get().read(System.nanoTime())) {
      handler.exhausted();
    }
  }

  /// Never called: the channel's auto-read is off, so Netty reports no incoming streams.
  @Override
  public StreamReceiver streamOpened(QuicStream stream) {
    return StreamReceiver.DISCARD;
  }

  @Override
  public void closed(QuicConnection connection, CloseReason reason) {
    handler.closed(connection, reason);
  }
}
