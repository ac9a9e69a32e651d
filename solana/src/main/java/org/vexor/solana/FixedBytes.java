package org.vexor.solana;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;
import org.apiguardian.api.API;

/// The base class of [Pubkey], [Hash] and [Signature]: an immutable byte string of fixed length.
/// Equality is by type and content.
@API(status = API.Status.STABLE)
public abstract sealed class FixedBytes permits Pubkey, Hash, Signature {
  private final byte[] bytes;

  /// Takes ownership of the array, without copying it.
  FixedBytes(byte[] owned) {
    this.bytes = owned;
  }

  static byte[] copy(byte[] source, int length) {
    if (source.length != length) {
      throw new IllegalArgumentException("expected " + length + " bytes, got " + source.length);
    }
    return source.clone();
  }

  static byte[] copy(byte[] source, int offset, int length) {
    byte[] copy = new byte[length];
    System.arraycopy(source, offset, copy, 0, length);
    return copy;
  }

  static byte[] copy(MemorySegment source, long offset, int length) {
    byte[] copy = new byte[length];
    MemorySegment.copy(source, ValueLayout.JAVA_BYTE, offset, copy, 0, length);
    return copy;
  }

  /// Returns a copy of the bytes.
  public final byte[] bytes() {
    return bytes.clone();
  }

  /// Returns the byte at `index`.
  public final byte byteAt(int index) {
    return bytes[index];
  }

  /// Copies the bytes to `target` at `offset`.
  public final void copyTo(byte[] target, int offset) {
    System.arraycopy(bytes, 0, target, offset, bytes.length);
  }

  /// Copies the bytes to `target` at `offset`.
  public final void copyTo(MemorySegment target, long offset) {
    MemorySegment.copy(bytes, 0, target, ValueLayout.JAVA_BYTE, offset, bytes.length);
  }

  /// Returns whether `source` has these bytes at `offset`. Does not allocate.
  public final boolean matches(byte[] source, int offset) {
    return source.length - offset >= bytes.length
        && Arrays.equals(bytes, 0, bytes.length, source, offset, offset + bytes.length);
  }

  final int compareBytes(FixedBytes other) {
    return Arrays.compareUnsigned(bytes, other.bytes);
  }

  @Override
  public final boolean equals(Object other) {
    return other instanceof FixedBytes that
        && that.getClass() == getClass()
        && Arrays.equals(bytes, that.bytes);
  }

  @Override
  public final int hashCode() {
    return Arrays.hashCode(bytes);
  }

  /// Returns the base58 encoding.
  @Override
  public final String toString() {
    return Base58.encode(bytes);
  }
}
