package org.vexor.bench.http3;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.Random;

/// Test data of any length that both endpoints can generate: one random block, repeated.
final class Content {
  private static final int BLOCK_BYTES = 1 << 22;

  private final ByteBuf block;

  Content() {
    var bytes = new byte[BLOCK_BYTES];
    new Random(1).nextBytes(bytes);
    block = Unpooled.unreleasableBuffer(Unpooled.directBuffer(BLOCK_BYTES).writeBytes(bytes));
  }

  /// Returns a slice of at most `maxBytes` from `position`.
  ByteBuf at(long position, int maxBytes) {
    int from = (int) (position % BLOCK_BYTES);
    return block.slice(from, Math.min(maxBytes, BLOCK_BYTES - from));
  }

  /// Returns the base64 SHA-256 of the first `length` bytes.
  String digest(long length) {
    MessageDigest digest = sha256();
    long position = 0;
    while (position < length) {
      ByteBuf part = at(position, (int) Math.min(BLOCK_BYTES, length - position));
      digest.update(part.nioBuffer());
      position += part.readableBytes();
    }
    return Base64.getEncoder().encodeToString(digest.digest());
  }

  static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("the JDK has SHA-256", e);
    }
  }
}
