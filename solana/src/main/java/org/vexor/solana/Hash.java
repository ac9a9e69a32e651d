package org.vexor.solana;

import java.lang.foreign.MemorySegment;
import org.apiguardian.api.API;

/// A SHA-256 digest: a block hash, genesis hash or Merkle root.
@API(status = API.Status.STABLE)
public final class Hash extends FixedBytes implements Comparable<Hash> {
  /// The length in bytes.
  public static final int LENGTH = 32;

  /// 32 zero bytes, Rust's `Hash::default()`.
  public static final Hash ZERO = new Hash(new byte[LENGTH]);

  private Hash(byte[] owned) {
    super(owned);
  }

  /// Copies `bytes`.
  ///
  /// @throws IllegalArgumentException if its length is not [#LENGTH]
  public static Hash of(byte[] bytes) {
    return new Hash(copy(bytes, LENGTH));
  }

  /// Copies [#LENGTH] bytes starting at `offset`.
  ///
  /// @throws IndexOutOfBoundsException if `source` is too short
  public static Hash of(byte[] source, int offset) {
    return new Hash(copy(source, offset, LENGTH));
  }

  /// Copies [#LENGTH] bytes starting at `offset`.
  ///
  /// @throws IndexOutOfBoundsException if `source` is too short
  public static Hash of(MemorySegment source, long offset) {
    return new Hash(copy(source, offset, LENGTH));
  }

  /// Parses base58.
  ///
  /// @throws IllegalArgumentException if the text does not decode to [#LENGTH] bytes
  public static Hash fromBase58(String text) {
    return new Hash(Base58.decode(text, LENGTH));
  }

  @Override
  public int compareTo(Hash other) {
    return compareBytes(other);
  }
}
