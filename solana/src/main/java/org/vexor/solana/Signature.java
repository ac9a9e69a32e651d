package org.vexor.solana;

import java.lang.foreign.MemorySegment;
import org.apiguardian.api.API;

/// An unverified Ed25519 signature: R (32 bytes), then S (32 bytes, little-endian).
@API(status = API.Status.STABLE)
public final class Signature extends FixedBytes implements Comparable<Signature> {
  /// The length in bytes.
  public static final int LENGTH = 64;

  private Signature(byte[] owned) {
    super(owned);
  }

  /// Copies `bytes`.
  ///
  /// @throws IllegalArgumentException if its length is not [#LENGTH]
  public static Signature of(byte[] bytes) {
    return new Signature(copy(bytes, LENGTH));
  }

  /// Copies [#LENGTH] bytes starting at `offset`.
  ///
  /// @throws IndexOutOfBoundsException if `source` is too short
  public static Signature of(byte[] source, int offset) {
    return new Signature(copy(source, offset, LENGTH));
  }

  /// Copies [#LENGTH] bytes starting at `offset`.
  ///
  /// @throws IndexOutOfBoundsException if `source` is too short
  public static Signature of(MemorySegment source, long offset) {
    return new Signature(copy(source, offset, LENGTH));
  }

  /// Parses base58.
  ///
  /// @throws IllegalArgumentException if the text does not decode to [#LENGTH] bytes
  public static Signature fromBase58(String text) {
    return new Signature(Base58.decode(text, LENGTH));
  }

  @Override
  public int compareTo(Signature other) {
    return compareBytes(other);
  }
}
