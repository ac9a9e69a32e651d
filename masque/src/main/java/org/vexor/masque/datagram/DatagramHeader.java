package org.vexor.masque.datagram;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import org.vexor.masque.capsule.Varint;

/// The prefix of a UDP payload in a QUIC DATAGRAM frame: the quarter stream ID (RFC 9297 §2.1) and
/// the context ID (RFC 9298 §5).
public final class DatagramHeader {
  /// The context ID of UDP payloads.
  public static final long UDP_PAYLOAD = 0;

  /// The largest valid quarter stream ID.
  public static final long MAX_QUARTER_ID = (1L << 60) - 1;

  /// Returned by [#readQuarterId] for a missing or invalid ID, which is a connection error.
  public static final long MALFORMED = -1;

  private DatagramHeader() {}

  /// Returns the quarter stream ID of a request stream, which is its stream ID divided by four.
  public static long quarterId(long streamId) {
    return streamId >> 2;
  }

  /// Returns the encoded size of the header in bytes.
  public static int lengthBytes(long quarterId, long contextId) {
    return Varint.length(quarterId) + Varint.length(contextId);
  }

  /// Writes the header.
  public static void write(ByteBuf out, long quarterId, long contextId) {
    Varint.write(out, quarterId);
    Varint.write(out, contextId);
  }

  /// Encodes the header into a new array.
  public static byte[] bytes(long quarterId, long contextId) {
    var bytes = new byte[lengthBytes(quarterId, contextId)];
    write(Unpooled.wrappedBuffer(bytes).clear(), quarterId, contextId);
    return bytes;
  }

  /// Reads the quarter stream ID of a QUIC DATAGRAM frame, or returns [#MALFORMED].
  public static long readQuarterId(ByteBuf in) {
    long id = Varint.read(in);
    return id == Varint.INCOMPLETE || id > MAX_QUARTER_ID ? MALFORMED : id;
  }
}
