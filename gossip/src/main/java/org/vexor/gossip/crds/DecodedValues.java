package org.vexor.gossip.crds;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;
import org.vexor.solana.Signature;

/// A direct-mapped cache of recently decoded values, indexed by signature prefix. The same value
/// arrives from several peers, and this avoids parsing and hashing it again. Not thread-safe.
public final class DecodedValues {
  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  private final @Nullable CrdsValue[] entries;

  /// Creates an empty cache.
  ///
  /// @param entries the number of cache entries, a power of two
  public DecodedValues(int entries) {
    if (Integer.bitCount(entries) != 1) {
      throw new IllegalArgumentException("the capacity must be a power of two, got " + entries);
    }
    this.entries = new CrdsValue[entries];
  }

  /// Returns the cached value whose bytes start at `offset`, or null.
  @Nullable CrdsValue find(byte[] source, int offset, int limit) {
    if (limit - offset < Signature.LENGTH) {
      return null;
    }
    CrdsValue value = entries[indexOf((long) LONG.get(source, offset))];
    return value != null && value.matches(source, offset, limit) ? value : null;
  }

  void add(CrdsValue value) {
    entries[indexOf(value.signaturePrefix())] = value;
  }

  /// Maps a signature prefix to a cache index by multiplicative (Fibonacci) hashing. A malicious
  /// signer can force collisions, but they only cause cache misses.
  private int indexOf(long signaturePrefix) {
    return (int) ((signaturePrefix * 0x9e3779b97f4a7c15L) >>> 40) & (entries.length - 1);
  }
}
