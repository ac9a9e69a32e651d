package org.vexor.solana.certificate;

import java.util.BitSet;
import java.util.Optional;

/// Whose votes a certificate holds, by rank; of certificates with two kinds of votes, who gave
/// which.
///
/// One kind: u8 0, u16 ranks, a bit each, the lowest first. Two kinds: u8 1, u16 ranks, a digit
/// each (0 no vote, 1 first kind, 2 second kind), five in a byte, the first counting one.
public final class Signers {
  private static final int HEADER = 3;
  private static final int DIGITS = 5;

  private final int length;
  private final BitSet votes;
  private final BitSet fallbacks;

  private Signers(int length, BitSet votes, BitSet fallbacks) {
    this.length = length;
    this.votes = votes;
    this.fallbacks = fallbacks;
  }

  /// Of one kind of votes.
  public static Signers of(BitSet votes) {
    return of(votes, new BitSet());
  }

  /// Of two kinds.
  ///
  /// @throws IllegalArgumentException when somebody is in both, or a rank is above 65,534
  public static Signers of(BitSet votes, BitSet fallbacks) {
    int length = Math.max(votes.length(), fallbacks.length());
    if (votes.intersects(fallbacks) || length > 0xffff) {
      throw new IllegalArgumentException("invalid signer sets: " + votes + " and " + fallbacks);
    }
    return new Signers(length, (BitSet) votes.clone(), (BitSet) fallbacks.clone());
  }

  /// Reads either form, as leniently as Agave: what the last byte holds beyond the ranks is
  /// nothing.
  ///
  /// @return empty when its length is not what its head says
  public static Optional<Signers> parse(byte[] bytes) {
    if (bytes.length < HEADER) {
      return Optional.empty();
    }
    int length = (bytes[1] & 0xff) | (bytes[2] & 0xff) << 8;
    int perByte =
        switch (bytes[0]) {
          case 0 -> Byte.SIZE;
          case 1 -> DIGITS;
          default -> 0;
        };
    if (perByte == 0 || bytes.length - HEADER != (length + perByte - 1) / perByte) {
      return Optional.empty();
    }
    var votes = new BitSet(length);
    var fallbacks = new BitSet();
    for (int rank = 0; rank < length; ) {
      int rest = bytes[HEADER + rank / perByte] & 0xff;
      for (int end = Math.min(length, rank + perByte); rank < end; rank++) {
        int radix = perByte == DIGITS ? 3 : 2;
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

  /// The shorter form, if there is one kind of votes only.
  public byte[] bytes() {
    boolean two = !fallbacks.isEmpty();
    int perByte = two ? DIGITS : Byte.SIZE;
    byte[] bytes = new byte[HEADER + (length + perByte - 1) / perByte];
    bytes[0] = (byte) (two ? 1 : 0);
    bytes[1] = (byte) length;
    bytes[2] = (byte) (length >> 8);
    for (int rank = length - 1; rank >= 0; rank--) {
      int at = HEADER + rank / perByte;
      int digit = fallbacks.get(rank) ? 2 : votes.get(rank) ? 1 : 0;
      bytes[at] = (byte) ((bytes[at] & 0xff) * (two ? 3 : 2) + digit);
    }
    return bytes;
  }

  /// One more than the highest rank that it speaks of.
  public int length() {
    return length;
  }

  /// How many voted.
  public int count() {
    return votes.cardinality() + fallbacks.cardinality();
  }

  /// Ranks that gave the first kind; a copy.
  public BitSet votes() {
    return (BitSet) votes.clone();
  }

  /// Ranks that gave the second kind; a copy.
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
