package org.vexor.turbine.block;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import org.vexor.solana.Hash;

/// A reusable SHA-256 digest.
final class Sha256 {
  private final MessageDigest digest;

  Sha256() {
    try {
      digest = MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("SHA-256 is not available in this JDK", e);
    }
  }

  void clear() {
    digest.reset();
  }

  void add(byte[] bytes, int offset, int length) {
    digest.update(bytes, offset, length);
  }

  Hash finish() {
    return Hash.of(digest.digest());
  }
}
