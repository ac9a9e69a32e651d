package org.vexor.solana.crypto.lanes;

import java.util.Optional;
import org.vexor.solana.vector.VectorModule;

/// Checks the Ed25519 equation R = sB - hA for several signatures in SIMD lanes. Each lane's result
/// is independent of the others. Not thread-safe.
public interface EquationLanes {
  /// Returns an implementation if the Vector API is usable with eight 64-bit lanes. With the four
  /// lanes of AVX2, native scalar code is as fast.
  static Optional<EquationLanes> open() {
    return open(8);
  }

  /// Returns an implementation with at least `minLanes` lanes, if there is one.
  static Optional<EquationLanes> open(int minLanes) {
    if (!VectorModule.isUsable()) {
      return Optional.empty();
    }
    try {
      // Loaded by name, so that no other class links against the incubator module.
      EquationLanes lanes =
          Class.forName("org.vexor.solana.crypto.lanes.VectorEquation")
              .asSubclass(EquationLanes.class)
              .getDeclaredConstructor()
              .newInstance();
      return lanes.width() >= minLanes ? Optional.of(lanes) : Optional.empty();
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot load the SIMD Ed25519 classes", e);
    }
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
