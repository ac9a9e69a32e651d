package org.vexor.solana;

import java.lang.foreign.MemorySegment;
import org.apiguardian.api.API;

/// An Ed25519 public key, or any other 32-byte account address.
@API(status = API.Status.STABLE)
public final class Pubkey extends FixedBytes implements Comparable<Pubkey> {
  /// The length in bytes.
  public static final int LENGTH = 32;

  /// 32 zero bytes: the system program's address, and "no key" in several wire formats.
  public static final Pubkey ZERO = new Pubkey(new byte[LENGTH]);

  private Pubkey(byte[] owned) {
    super(owned);
  }

  /// Copies `bytes`.
  ///
  /// @throws IllegalArgumentException if its length is not [#LENGTH]
  public static Pubkey of(byte[] bytes) {
    return new Pubkey(copy(bytes, LENGTH));
  }

  /// Copies [#LENGTH] bytes starting at `offset`.
  ///
  /// @throws IndexOutOfBoundsException if `source` is too short
  public static Pubkey of(byte[] source, int offset) {
    return new Pubkey(copy(source, offset, LENGTH));
  }

  /// Copies [#LENGTH] bytes starting at `offset`.
  ///
  /// @throws IndexOutOfBoundsException if `source` is too short
  public static Pubkey of(MemorySegment source, long offset) {
    return new Pubkey(copy(source, offset, LENGTH));
  }

  /// Parses base58.
  ///
  /// @throws IllegalArgumentException if the text does not decode to [#LENGTH] bytes
  public static Pubkey fromBase58(String text) {
    return new Pubkey(Base58.decode(text, LENGTH));
  }

  @Override
  public int compareTo(Pubkey other) {
    return compareBytes(other);
  }
}
