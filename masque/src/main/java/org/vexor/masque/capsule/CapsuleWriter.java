package org.vexor.masque.capsule;

import io.netty.buffer.ByteBuf;

/// Encodes capsules.
public final class CapsuleWriter {
  private CapsuleWriter() {}

  /// The encoded size of a capsule's type and length.
  public static int headerBytes(long type, long valueBytes) {
    return Varint.length(type) + Varint.length(valueBytes);
  }

  /// Writes a capsule's type and length.
  public static void writeHeader(ByteBuf out, long type, long valueBytes) {
    Varint.write(out, type);
    Varint.write(out, valueBytes);
  }

  /// Writes a complete capsule, consuming `value`.
  public static void write(ByteBuf out, long type, ByteBuf value) {
    writeHeader(out, type, value.readableBytes());
    out.writeBytes(value);
  }
}
