package org.vexor.solana.transaction;

import java.util.Arrays;
import java.util.HexFormat;
import org.apiguardian.api.API;

/// An immutable byte string, such as instruction data or account indexes.
@API(status = API.Status.STABLE)
public final class Octets {
  /// The empty byte string.
  public static final Octets EMPTY = new Octets(new byte[0]);

  private final byte[] bytes;

  private Octets(byte[] owned) {
    bytes = owned;
  }

  /// Returns a copy of `bytes`.
  public static Octets of(byte... bytes) {
    return bytes.length == 0 ? EMPTY : new Octets(bytes.clone());
  }

  /// Returns a copy of `length` bytes of `source`, starting at `offset`.
  ///
  /// @throws IndexOutOfBoundsException if the range is outside `source`
  public static Octets of(byte[] source, int offset, int length) {
    byte[] copy = new byte[length];
    System.arraycopy(source, offset, copy, 0, length);
    return new Octets(copy);
  }

  /// Returns the number of bytes.
  public int length() {
    return bytes.length;
  }

  /// Returns the unsigned byte at `index`.
  public int at(int index) {
    return bytes[index] & 0xff;
  }

  /// Returns a copy of the bytes.
  public byte[] bytes() {
    return bytes.clone();
  }

  /// Returns the backing array, which the caller must not modify.
  byte[] shared() {
    return bytes;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Octets that && Arrays.equals(bytes, that.bytes);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(bytes);
  }

  @Override
  public String toString() {
    return HexFormat.of().formatHex(bytes);
  }
}
