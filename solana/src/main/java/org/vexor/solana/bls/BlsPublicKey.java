package org.vexor.solana.bls;

import java.util.Arrays;
import java.util.Optional;
import org.vexor.solana.Base58;
import supranational.blst.P1_Affine;

/// The key that a validator's votes are checked with, or a sum of such keys.
public final class BlsPublicKey implements Comparable<BlsPublicKey> {
  /// Bytes of a key, compressed.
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

  /// Reads the compressed form.
  ///
  /// @return empty when it is no point of the group, or zero, which would verify anything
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

  /// Reads base58, as the RPC gives it.
  ///
  /// @throws IllegalArgumentException naming the text, when it is no key
  public static BlsPublicKey fromBase58(String text) {
    return parse(Base58.decode(text, LENGTH))
        .orElseThrow(
            () -> new IllegalArgumentException("\"" + text + "\" is not a valid BLS public key"));
  }

  /// A copy of the compressed form.
  public byte[] bytes() {
    return bytes.clone();
  }

  P1_Affine point() {
    return point;
  }

  /// By the compressed bytes, unsigned: the order in which validators of the same stake are ranked.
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

  /// Base58, as the RPC gives it.
  @Override
  public String toString() {
    return Base58.encode(bytes);
  }
}
