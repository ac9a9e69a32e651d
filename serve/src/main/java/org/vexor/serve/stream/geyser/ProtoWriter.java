package org.vexor.serve.stream.geyser;

import java.util.Arrays;

/// Writes the fields of one protobuf message. Not thread-safe.
final class ProtoWriter {
  /// The protobuf wire type of integers, enums and booleans.
  private static final int WIRE_TYPE_VARINT = 0;

  /// The protobuf wire type of length-delimited fields: bytes, strings and nested messages.
  private static final int WIRE_TYPE_LEN = 2;

  private static final int MAX_VARINT_BYTES = 10;

  private byte[] bytes = new byte[512];
  private int length;

  /// Starts a new message, reusing the buffer.
  ProtoWriter clear() {
    length = 0;
    return this;
  }

  /// Writes a varint field: an integer, enum or boolean.
  ProtoWriter number(int fieldNumber, long value) {
    varint((long) fieldNumber << 3 | WIRE_TYPE_VARINT);
    varint(value);
    return this;
  }

  /// Writes a length-delimited field with the contents of a range of `source`.
  ProtoWriter bytes(int fieldNumber, byte[] source, int offset, int byteCount) {
    return header(fieldNumber, byteCount).append(source, offset, byteCount);
  }

  /// Writes the tag and the length of a length-delimited field, without its contents.
  ProtoWriter header(int fieldNumber, int byteCount) {
    varint((long) fieldNumber << 3 | WIRE_TYPE_LEN);
    varint(byteCount);
    return this;
  }

  /// Writes fields that are already serialized.
  ProtoWriter fields(byte[] serialized) {
    return append(serialized, 0, serialized.length);
  }

  private ProtoWriter append(byte[] source, int offset, int byteCount) {
    ensureCapacity(byteCount);
    System.arraycopy(source, offset, bytes, length, byteCount);
    length += byteCount;
    return this;
  }

  /// Starts a nested message, which holds the fields that follow.
  ///
  /// @return the offset of the nested message's contents, to pass to [#end]
  int begin(int fieldNumber) {
    varint((long) fieldNumber << 3 | WIRE_TYPE_LEN);
    return length;
  }

  /// Ends the innermost nested message, and shifts its contents to insert the length prefix.
  ///
  /// @param start the offset that [#begin] returned
  ProtoWriter end(int start) {
    int byteCount = length - start;
    // The size of the length as a varint, which holds 7 bits per byte.
    int prefixLength = (Integer.SIZE - Integer.numberOfLeadingZeros(byteCount | 1) + 6) / 7;
    ensureCapacity(prefixLength);
    System.arraycopy(bytes, start, bytes, start + prefixLength, byteCount);
    length = start;
    varint(byteCount);
    length += byteCount;
    return this;
  }

  private void varint(long value) {
    ensureCapacity(MAX_VARINT_BYTES);
    long remaining = value;
    while ((remaining & ~0x7fL) != 0) {
      bytes[length++] = (byte) (remaining | 0x80);
      remaining >>>= 7;
    }
    bytes[length++] = (byte) remaining;
  }

  private void ensureCapacity(int additionalBytes) {
    if (length + additionalBytes > bytes.length) {
      bytes = Arrays.copyOf(bytes, Math.max(length + additionalBytes, 2 * bytes.length));
    }
  }

  byte[] toByteArray() {
    return Arrays.copyOf(bytes, length);
  }
}
