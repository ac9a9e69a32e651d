package org.vexor.quic.liveness;

import io.netty.handler.codec.quic.QuicConnectionAddress;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;

/// Extracts the possible destination connection IDs from a QUIC packet that is quoted in an ICMP
/// error. A short header does not encode the length of its connection ID, so there is one candidate
/// per possible length.
final class QuotedIds {
  /// The minimum length of a candidate, because an off-path attacker could guess a shorter ID.
  private static final int MIN_ID_BYTES = 8;

  /// The maximum length of a connection ID (RFC 9000 §17.2).
  private static final int MAX_ID_BYTES = 20;

  /// The header form bit of the first byte. It is set in long headers, which are used only during
  /// the handshake (RFC 9000 §17.2).
  private static final int LONG_HEADER = 0x80;

  private QuotedIds() {}

  /// Returns the candidate IDs, each in Netty's form as the key and as raw bytes as the value. The
  /// map is empty if the packet has a long header or is too short.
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
