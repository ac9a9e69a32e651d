package org.vexor.solana.certificate;

import java.util.BitSet;
import java.util.Optional;
import org.apiguardian.api.API;

/// A certificate's signer bitmap: the ranks that cast its primary votes and its fallback votes.
/// Immutable.
///
/// The encoding is a u8 format and a u16 rank count, followed by the ranks in ascending order.
/// Format 0 has one bit per rank. Format 1 has five base-3 digits per byte, least significant
/// first: 0 for no vote, 1 for primary and 2 for fallback.
@API(status = API.Status.STABLE)
public final class Signers {
  private static final int HEADER_BYTES = 3;
  private static final int BASE3_DIGITS_PER_BYTE = 5;

  private final int length;
  private final BitSet votes;
  private final BitSet fallbacks;

  private Signers(int length, BitSet votes, BitSet fallbacks) {
    this.length = length;
    this.votes = votes;
    this.fallbacks = fallbacks;
  }

  /// Creates a bitmap with only primary votes.
  public static Signers of(BitSet votes) {
    return of(votes, new BitSet());
  }

  /// Creates a bitmap with primary and fallback votes.
  ///
  /// @throws IllegalArgumentException if a rank is in both sets, or exceeds 65,534
  public static Signers of(BitSet votes, BitSet fallbacks) {
    int length = Math.max(votes.length(), fallbacks.length());
    if (votes.intersects(fallbacks) || length > 0xffff) {
      throw new IllegalArgumentException("invalid signer sets: " + votes + " and " + fallbacks);
    }
    return new Signers(length, (BitSet) votes.clone(), (BitSet) fallbacks.clone());
  }

  /// Parses either format. Like Agave, it ignores the unused part of the last byte.
  ///
  /// @return empty if the format is unknown or the length does not match the header
  public static Optional<Signers> parse(byte[] bytes) {
    if (bytes.length < HEADER_BYTES) {
      return Optional.empty();
    }
    int length = (bytes[1] & 0xff) | (bytes[2] & 0xff) << 8;
    int perByte =
        switch (bytes[0]) {
          case 0 -> Byte.SIZE;
          case 1 -> BASE3_DIGITS_PER_BYTE;
          default -> 0;
        };
    if (perByte == 0 || bytes.length - HEADER_BYTES != (length + perByte - 1) / perByte) {
      return Optional.empty();
    }
    var votes = new BitSet(length);
    var fallbacks = new BitSet();
    for (int rank = 0; rank < length; ) {
      int rest = bytes[HEADER_BYTES + rank / perByte] & 0xff;
      for (int end = Math.min(length, rank + perByte); rank < end; rank++) {
        int radix = perByte == BASE3_DIGITS_PER_BYTE ? 3 : 2;
        switch (rest % radix) {
          case 1 -> votes.set(rank);
          case 2 -> fallbacks.set(rank);
          default -> {}
        }
        rest /= radix;
      }
    }
    return Optional.of(new Signers(length, votes, fallbacks));
  }

  /// Encodes the bitmap, in format 0 unless there are fallback votes.
  public byte[] bytes() {
    boolean base3 = !fallbacks.isEmpty();
    int perByte = base3 ? BASE3_DIGITS_PER_BYTE : Byte.SIZE;
    byte[] bytes = new byte[HEADER_BYTES + (length + perByte - 1) / perByte];
    bytes[0] = (byte) (base3 ? 1 : 0);
    bytes[1] = (byte) length;
    bytes[2] = (byte) (length >> 8);
    for (int rank = length - 1; rank >= 0; rank--) {
      int at = HEADER_BYTES + rank / perByte;
      int digit = fallbacks.get(rank) ? 2 : votes.get(rank) ? 1 : 0;
      bytes[at] = (byte) ((bytes[at] & 0xff) * (base3 ? 3 : 2) + digit);
    }
    return bytes;
  }

  /// Returns the number of ranks that the bitmap covers.
  public int length() {
    return length;
  }

  /// Returns the number of signers.
  public int count() {
    return votes.cardinality() + fallbacks.cardinality();
  }

  /// Returns a copy of the ranks with primary votes.
  public BitSet votes() {
    return (BitSet) votes.clone();
  }

  /// Returns a copy of the ranks with fallback votes.
  public BitSet fallbacks() {
    return (BitSet) fallbacks.clone();
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Signers that
        && votes.equals(that.votes)
        && fallbacks.equals(that.fallbacks);
  }

  @Override
  public int hashCode() {
    return 31 * votes.hashCode() + fallbacks.hashCode();
  }

  @Override
  public String toString() {
    return votes + (fallbacks.isEmpty() ? "" : " and " + fallbacks + " more");
  }
}
