package org.vexor.solana.crypto;

/// Describes the Ed25519 implementation in use.
public final class Ed25519 {
  private Ed25519() {}

  /// Returns the provider's name and version, and the reason for any fallback.
  public static String providerName() {
    return Ed25519Provider.best().name();
  }

  /// Returns whether [Ed25519Verifier#verifyMany] currently uses SIMD. That starts a few seconds
  /// after first use, if at all.
  public static boolean judgesSeveralAtOnce() {
    return SimdCalibration.instance().isEnabled();
  }
}
