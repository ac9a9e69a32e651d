package org.vexor.solana.bls;

import java.util.Arrays;
import java.util.Optional;
import org.apiguardian.api.API;
import org.vexor.solana.Base58;
import supranational.blst.P1_Affine;

/// A validator's BLS public key, or an aggregate of such keys. Immutable.
@API(status = API.Status.STABLE)
public final class BlsPublicKey implements Comparable<BlsPublicKey> {
  /// The length of the compressed encoding.
  public static final int LENGTH = 48;

  private static final int COMPRESSED_BIT = 0x80;

  static {
    BlsLibrary.load();
  }

  private final P1_Affine point;
  private final byte[] bytes;

  BlsPublicKey(P1_Affine point) {
    this.point = point;
    this.bytes = point.compress();
  }

  /// Parses the compressed encoding.
  ///
  /// @return empty if it is not in the subgroup, or is the point at infinity, which would verify
  ///   anything
  public static Optional<BlsPublicKey> parse(byte[] compressed) {
    if (compressed.length != LENGTH || (compressed[0] & COMPRESSED_BIT) == 0) {
      return Optional.empty();
    }
    P1_Affine point;
    try {
      point = new P1_Affine(compressed);
    } catch (RuntimeException _) {
      return Optional.empty();
    }
    return point.is_inf() || !point.in_group()
        ? Optional.empty()
        : Optional.of(new BlsPublicKey(point));
  }

  /// Parses base58, as returned by RPC.
  ///
  /// @throws IllegalArgumentException if it is not a valid key
  public static BlsPublicKey fromBase58(String text) {
    return parse(Base58.decode(text, LENGTH))
        .orElseThrow(
            () -> new IllegalArgumentException("\"" + text + "\" is not a valid BLS public key"));
  }

  /// Returns a copy of the compressed encoding.
  public byte[] bytes() {
    return bytes.clone();
  }

  P1_Affine point() {
    return point;
  }

  /// Compares the unsigned compressed bytes, which is how validators with equal stake are ranked.
  @Override
  public int compareTo(BlsPublicKey other) {
    return Arrays.compareUnsigned(bytes, other.bytes);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof BlsPublicKey that && Arrays.equals(bytes, that.bytes);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(bytes);
  }

  /// Returns the base58 encoding.
  @Override
  public String toString() {
    return Base58.encode(bytes);
  }
}
