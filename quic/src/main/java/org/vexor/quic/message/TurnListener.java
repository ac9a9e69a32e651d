package org.vexor.quic.message;

import io.netty.channel.ChannelHandler;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.util.AttributeKey;
import org.vexor.quic.quiche.CodecCalls;

/// Runs on a connection's event loop at the end of each read batch in which it received packets,
/// before responses are sent.
@FunctionalInterface
public interface TurnListener {
  /// The channel attribute that holds a connection's listener.
  AttributeKey<TurnListener> KEY = AttributeKey.valueOf(TurnListener.class, "turn");

  void packetsCame();

  /// Notifies each connection of a codec that has received packets since its last
  /// `channelReadComplete`.
  static void tellAll(ChannelHandler codec) {
    for (Object touched : CodecCalls.touched(codec)) {
      TurnListener listener = ((QuicChannel) touched).attr(KEY).get();
      if (listener != null) {
        listener.packetsCame();
      }
    }
  }
}
