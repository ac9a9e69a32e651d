package org.vexor.quic.tls;

import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/// Encodes and decodes the subset of ASN.1 DER (ITU-T X.690) that certificates and keys need. The
/// encoder limits the content of a value to 65,535 bytes.
final class Der {
  static final int BOOLEAN = 0x01;
  static final int INTEGER = 0x02;
  static final int BIT_STRING = 0x03;
  static final int OCTET_STRING = 0x04;
  static final int OBJECT_IDENTIFIER = 0x06;
  static final int UTF8_STRING = 0x0c;
  static final int UTC_TIME = 0x17;
  static final int GENERALIZED_TIME = 0x18;
  static final int SEQUENCE = 0x30;
  static final int SET = 0x31;
  // Context-specific tags, which ASN.1 writes as [0], [2] and so on. The tags without the suffix
  // _PRIMITIVE mark constructed values, which contain other values.
  static final int CONTEXT_0_PRIMITIVE = 0x80;
  static final int CONTEXT_2_PRIMITIVE = 0x82;
  static final int CONTEXT_7_PRIMITIVE = 0x87;
  static final int CONTEXT_0 = 0xa0;
  static final int CONTEXT_3 = 0xa3;

  private static final int MAX_SHORT_FORM_LENGTH = 0x7f;
  private static final int ONE_LENGTH_BYTE = 0x81;
  private static final int TWO_LENGTH_BYTES = 0x82;

  private Der() {}

  /// Encodes a value with this tag whose content is the concatenation of `parts`.
  static byte[] value(int tag, byte[]... parts) {
    int length = 0;
    for (byte[] part : parts) {
      length += part.length;
    }
    if (length > 0xffff) {
      throw new IllegalArgumentException("a DER value of " + length + " bytes is too long");
    }
    var bytes = new ByteArrayOutputStream(length + 4);
    bytes.write(tag);
    if (length > 0xff) {
      bytes.write(TWO_LENGTH_BYTES);
      bytes.write(length >>> Byte.SIZE);
    } else if (length > MAX_SHORT_FORM_LENGTH) {
      bytes.write(ONE_LENGTH_BYTE);
    }
    bytes.write(length);
    for (byte[] part : parts) {
      bytes.writeBytes(part);
    }
    return bytes.toByteArray();
  }

  /// Encodes a value with this tag whose content is an ASCII string.
  static byte[] text(int tag, String ascii) {
    return value(tag, ascii.getBytes(StandardCharsets.US_ASCII));
  }

  /// Encodes an object identifier from its content bytes.
  static byte[] oid(int... bytes) {
    byte[] content = new byte[bytes.length];
    for (int i = 0; i < bytes.length; i++) {
      content[i] = (byte) bytes[i];
    }
    return value(OBJECT_IDENTIFIER, content);
  }

  /// Returns the content of the next value, and advances `source` past it.
  ///
  /// @throws IllegalArgumentException if the value has another tag or is truncated
  static ByteBuffer read(ByteBuffer source, int tag) {
    try {
      int actualTag = source.get() & 0xff;
      int length = source.get() & 0xff;
      if (length > MAX_SHORT_FORM_LENGTH) {
        int lengthBytes = length & MAX_SHORT_FORM_LENGTH;
        length = 0;
        for (int i = 0; i < lengthBytes; i++) {
          length = Math.addExact(Math.multiplyExact(length, 1 << Byte.SIZE), source.get() & 0xff);
        }
      }
      if (actualTag == tag) {
        ByteBuffer content = source.slice(source.position(), length);
        source.position(source.position() + length);
        return content;
      }
    } catch (BufferUnderflowException | IndexOutOfBoundsException | ArithmeticException _) {
      // The value is truncated or its length is invalid; the exception below reports that.
    }
    throw new IllegalArgumentException("malformed DER: expected a complete value with tag " + tag);
  }

  /// Encodes a bit string without unused bits.
  static byte[] bits(byte[] bytes) {
    return value(BIT_STRING, new byte[] {0}, bytes);
  }
}
