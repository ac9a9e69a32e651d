package org.vexor.solana.crypto.lanes;

import java.util.Optional;
import org.apiguardian.api.API;

/// Checks the Ed25519 equation R = sB - hA for several signatures in SIMD lanes. Each lane's result
/// is independent of the others. Not thread-safe.
///
/// @deprecated no implementation remains; use [org.vexor.solana.crypto.Ed25519Verifier]
@Deprecated(since = "0.3.0")
@API(status = API.Status.DEPRECATED)
public interface EquationLanes {
  /// Returns empty.
  static Optional<EquationLanes> open() {
    return Optional.empty();
  }

  /// Returns empty.
  static Optional<EquationLanes> open(int minLanes) {
    return Optional.empty();
  }

  /// Returns the number of lanes.
  int width();

  /// Loads a signature into a lane.
  ///
  /// @param hash the 64-byte SHA-512 of R, the key and the message
  /// @param signature R and s at `signatureOffset`; s must be below the group order
  /// @param key at `keyOffset`; its y must be reduced, and neither 1 nor -1
  void load(
      int lane, byte[] hash, byte[] signature, int signatureOffset, byte[] key, int keyOffset);

  /// Checks the loaded lanes. The result for other lanes is undefined.
  ///
  /// @return a mask in which bit `i` is set if lane `i`'s key is on the curve and its R has exactly
  ///   the computed encoding
  int check();
}
