package org.vexor.quic.silence;

import io.netty.handler.codec.quic.QuicConnectionAddress;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;

/// Extracts the candidate connection IDs from a packet quoted in an ICMP error. A short header does
/// not encode the length of its ID, so there is one candidate per length.
final class QuotedIds {
  /// A shorter ID could be guessed by an off-path attacker.
  private static final int MIN_ID_BYTES = 8;

  /// RFC 9000 §17.2.
  private static final int MAX_ID_BYTES = 20;

  /// The header form bit, which is set only during the handshake (RFC 9000 §17.2).
  private static final int LONG_HEADER = 0x80;

  private QuotedIds() {}

  static Map<QuicConnectionAddress, byte[]> of(ByteBuffer packet) {
    if (!packet.hasRemaining() || (packet.get(packet.position()) & LONG_HEADER) != 0) {
      return Map.of();
    }
    var ids = new HashMap<QuicConnectionAddress, byte[]>();
    int maxLength = Math.min(packet.remaining() - 1, MAX_ID_BYTES);
    for (int length = MIN_ID_BYTES; length <= maxLength; length++) {
      var id = new byte[length];
      packet.get(packet.position() + 1, id);
      ids.put(new QuicConnectionAddress(id), id);
    }
    return ids;
  }
}
