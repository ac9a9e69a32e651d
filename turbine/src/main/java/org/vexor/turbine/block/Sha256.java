package org.vexor.turbine.block;

import java.security.MessageDigest;
import org.vexor.base.Digests;
import org.vexor.solana.Hash;

/// A reusable SHA-256 digest.
final class Sha256 {
  private final MessageDigest digest = Digests.sha256();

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
