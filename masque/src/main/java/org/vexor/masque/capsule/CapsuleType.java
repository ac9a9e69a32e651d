package org.vexor.masque.capsule;

/// Capsule type codes.
public final class CapsuleType {
  /// Carries an HTTP Datagram where QUIC DATAGRAM frames are unavailable (RFC 9297 §3.5).
  public static final long DATAGRAM = 0x00;

  private static final long RESERVED_STEP = 0x29;
  private static final long RESERVED_FIRST = 0x17;

  private CapsuleType() {}

  /// Returns the nth reserved (GREASE) capsule type, `0x29 * n + 0x17`, which receivers must ignore
  /// (RFC 9297 §5.4).
  public static long reserved(long n) {
    return RESERVED_STEP * n + RESERVED_FIRST;
  }
}
