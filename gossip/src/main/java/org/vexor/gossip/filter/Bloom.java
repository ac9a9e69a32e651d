package org.vexor.gossip.filter;

import java.util.Arrays;
import org.vexor.solana.FixedBytes;
import org.vexor.solana.codec.WireFailure;
import org.vexor.solana.codec.WireReader;
import org.vexor.solana.codec.WireWriter;
import org.vexor.solana.random.ChaCha;

/// A Bloom filter compatible with Agave's bloom crate: each key seeds an FNV-1a hash of the item,
/// which selects one bit. Not thread-safe.
public final class Bloom {
  private static final long FNV_PRIME = 0x100000001b3L;
  private static final int MAXIMUM_WORDS = 1232 / Long.BYTES;
  private static final int ITEM_BYTES = 32;

  private final long[] keys;
  private final long[] words;

  /// Whether the wire format's optional storage is present. Kept so that a decoded filter is
  /// serialized to the same bytes.
  private final boolean hasWords;

  private final long bitLength;
  private long bitsSet;

  private Bloom(long[] keys, long[] words, boolean hasWords, long bitLength, long bitsSet) {
    this.keys = keys;
    this.words = words;
    this.hasWords = hasWords;
    this.bitLength = bitLength;
    this.bitsSet = bitsSet;
  }

  /// Creates an empty filter with the given size and hash keys.
  public static Bloom of(int bitLength, long... keys) {
    return new Bloom(
        keys.clone(), new long[(bitLength + Long.SIZE - 1) / Long.SIZE], true, bitLength, 0);
  }

  /// Creates an empty filter with random keys, sized for `items` at the false positive rate
  /// `falseRate`, up to `maximumBits`.
  public static Bloom random(int items, double falseRate, int maximumBits, ChaCha random) {
    int bits = bitsFor(items, falseRate, maximumBits);
    long[] keys = new long[keysFor(bits, items)];
    Arrays.setAll(keys, i -> random.nextLong());
    return of(bits, keys);
  }

  /// Returns the size in bits for `items` at that false positive rate, clamped to 1..`maximumBits`.
  public static int bitsFor(int items, double falseRate, int maximumBits) {
    double optimal =
        Math.ceil(items * Math.log(falseRate) / Math.log(1 / Math.pow(2, Math.log(2))));
    return (int) Math.max(1, Math.min(maximumBits, optimal));
  }

  /// Returns the optimal number of hash keys.
  public static int keysFor(int bits, int items) {
    return items == 0 ? 0 : (int) Math.max(1, Math.round((double) bits / items * Math.log(2)));
  }

  /// Adds a 32-byte item.
  public void add(FixedBytes item) {
    for (long key : keys) {
      set(bitIndex(item, key));
    }
  }

  /// Adds an item of any length.
  public void add(byte[] item) {
    for (long key : keys) {
      set(bitIndex(item, key));
    }
  }

  /// Returns whether the item may have been added. Always false for a filter of zero bits.
  public boolean contains(FixedBytes item) {
    if (bitLength == 0) {
      return false;
    }
    for (long key : keys) {
      long bit = bitIndex(item, key);
      if ((words[(int) (bit >>> 6)] >>> bit & 1) == 0) {
        return false;
      }
    }
    return true;
  }

  /// Returns whether the filter has at least one bit, and storage for all its bits.
  public boolean isUsable() {
    return bitLength > 0 && bitLength <= (long) words.length * Long.SIZE;
  }

  /// Returns the size in bits.
  public long bitLength() {
    return bitLength;
  }

  /// Returns the number of hash keys.
  public int keyCount() {
    return keys.length;
  }

  private void set(long bit) {
    long mask = 1L << bit;
    if ((words[(int) (bit >>> 6)] & mask) == 0) {
      words[(int) (bit >>> 6)] |= mask;
      bitsSet++;
    }
  }

  private long bitIndex(FixedBytes item, long key) {
    long hash = key;
    for (int i = 0; i < ITEM_BYTES; i++) {
      hash = (hash ^ (item.byteAt(i) & 0xff)) * FNV_PRIME;
    }
    return Long.remainderUnsigned(hash, bitLength);
  }

  private long bitIndex(byte[] item, long key) {
    long hash = key;
    for (byte octet : item) {
      hash = (hash ^ (octet & 0xff)) * FNV_PRIME;
    }
    return Long.remainderUnsigned(hash, bitLength);
  }

  /// Decodes a filter. The result is valid only if `in.ok()` is still true. A bit length that
  /// exceeds the storage puts the reader into its failed state.
  public static Bloom read(WireReader in) {
    long[] keys = longs(in, in.vecLength(Long.BYTES, MAXIMUM_WORDS));
    boolean hasWords = in.option();
    long[] words = longs(in, hasWords ? in.vecLength(Long.BYTES, MAXIMUM_WORDS) : 0);
    long bitLength = in.u64();
    if (bitLength < 0 || bitLength > (long) words.length * Long.SIZE) {
      in.fail(WireFailure.REJECTED);
    }
    return new Bloom(keys, words, hasWords, in.ok() ? bitLength : 0, in.u64());
  }

  private static long[] longs(WireReader in, int count) {
    long[] longs = new long[count];
    for (int i = 0; i < count; i++) {
      longs[i] = in.u64();
    }
    return longs;
  }

  /// Serializes the filter.
  public void write(WireWriter out) {
    longs(keys, out);
    out.option(hasWords);
    if (hasWords) {
      longs(words, out);
    }
    out.u64(bitLength).u64(bitsSet);
  }

  private static void longs(long[] longs, WireWriter out) {
    out.vecLength(longs.length);
    for (long word : longs) {
      out.u64(word);
    }
  }
}
