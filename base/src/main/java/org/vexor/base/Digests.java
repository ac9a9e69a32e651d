package org.vexor.base;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/// Creates the message digests that every JDK provides.
public final class Digests {
  private Digests() {}

  /// Returns a new SHA-256 digest.
  public static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("SHA-256 is not available in this JDK", e);
    }
  }
}
