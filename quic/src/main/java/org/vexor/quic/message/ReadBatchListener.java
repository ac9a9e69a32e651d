package org.vexor.quic.message;

import io.netty.channel.ChannelHandler;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.util.AttributeKey;
import org.vexor.quic.quiche.CodecCalls;

/// A listener for the end of a read batch, which is a group of packets that the event loop reads
/// together. It runs on a connection's event loop after each batch in which the connection received
/// packets, before responses are sent.
@FunctionalInterface
public interface ReadBatchListener {
  /// The channel attribute that holds a connection's listener.
  AttributeKey<ReadBatchListener> KEY = AttributeKey.valueOf(ReadBatchListener.class, "turn");

  /// Called when the connection has received packets.
  void packetsCame();

  /// Calls the listener of each connection that has received packets in the current read batch.
  ///
  /// @param codec Netty's QUIC codec, which owns the connections
  static void notifyListeners(ChannelHandler codec) {
    for (Object channel : CodecCalls.touched(codec)) {
      ReadBatchListener listener = ((QuicChannel) channel).attr(KEY).get();
      if (listener != null) {
        listener.packetsCame();
      }
    }
  }
}
