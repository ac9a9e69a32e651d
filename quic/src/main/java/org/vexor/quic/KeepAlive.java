package org.vexor.quic;

import java.nio.ByteBuffer;
import org.vexor.quic.message.AbandonedStream;

/// Sends an ack-eliciting packet, which resets the idle timeout of both endpoints. Netty cannot
/// send a PING frame, so this must be something that the application protocol tolerates.
@FunctionalInterface
public interface KeepAlive {
  void send(QuicConnection connection);

  /// Sends nothing, so idle connections time out.
  static KeepAlive none() {
    return _ -> {};
  }

  /// Sends a datagram that the protocol ignores, such as one with an unknown context ID.
  static KeepAlive datagram(byte[] payload) {
    byte[] copy = payload.clone();
    return connection -> connection.sendDatagram(ByteBuffer.wrap(copy));
  }

  /// Opens a unidirectional stream and resets it before its first byte, for protocols that ignore
  /// such streams. It uses one stream of the peer's limit, and sends nothing if none is left.
  static KeepAlive abandonedStream() {
    return connection -> {
      boolean _ = connection.execute(() -> AbandonedStream.send(connection.channel()));
    };
  }

  /// Limits `sign` to three times per negotiated idle timeout, however often it is called. Peers
  /// use timeouts from 2 to 30 s, and thousands of connections should not wake up needlessly.
  static KeepAlive asThePeerNeeds(KeepAlive sign) {
    return connection -> {
      if (connection.keepAliveDue(connection.idleTimeout().dividedBy(3))) {
        sign.send(connection);
      }
    };
  }
}
