package org.vexor.gossip.filter;

import org.vexor.solana.codec.WireReader;
import org.vexor.solana.codec.WireWriter;

/// The filter of a pull request. It covers one partition of the CRDS table: the values whose hash
/// prefix matches the high `maskBits` bits of `mask`.
///
/// @param bloom the hashes that the requester already has or does not want
/// @param mask the partition number in the high bits, with all other bits set
/// @param maskBits the number of partition bits, unsigned
public record CrdsFilter(Bloom bloom, long mask, int maskBits) {
  /// The minimum `maskBits` that Agave 4 serves.
  public static final int MINIMUM_MASK_BITS = 6;

  /// The target false positive rate of the Bloom filter.
  public static final double FALSE_RATE = 0.1;

  private static final double BLOOM_HASH_FUNCTIONS = 8;

  /// Creates the filter for partition number `part`, out of 2^`maskBits` partitions.
  public static CrdsFilter of(Bloom bloom, int part, int maskBits) {
    long lowBits = lowBits(maskBits);
    return new CrdsFilter(bloom, (long) part << (Long.SIZE - maskBits) | lowBits, maskBits);
  }

  /// Returns whether a value with this hash prefix belongs to the partition.
  public boolean covers(long hashPrefix) {
    long lowBits = lowBits(maskBits);
    return (hashPrefix | lowBits) == (mask | lowBits);
  }

  /// Returns the high `bits` bits of the mask as a partition number.
  public int part(int bits) {
    return bits == 0 ? 0 : (int) (mask >>> (Long.SIZE - bits));
  }

  private static long lowBits(int maskBits) {
    return maskBits >= 0 && maskBits < Long.SIZE ? -1L >>> maskBits : 0;
  }

  /// Returns whether current validators answer a pull request with this filter.
  public boolean isServed() {
    return maskBits >= MINIMUM_MASK_BITS && maskBits < Long.SIZE && bloom.isUsable();
  }

  /// Returns how many items a Bloom filter of this size holds at [#FALSE_RATE].
  public static int maximumItems(int bits) {
    return (int)
        Math.ceil(
            bits
                / (-BLOOM_HASH_FUNCTIONS
                    / Math.log(1 - Math.exp(Math.log(FALSE_RATE) / BLOOM_HASH_FUNCTIONS))));
  }

  /// Returns the number of mask bits that splits `items` values into partitions of at most
  /// `maximumItems`.
  public static int maskBits(long items, int maximumItems) {
    double requiredBits = Math.ceil(Math.log((double) items / maximumItems) / Math.log(2));
    return (int) Math.max(0, requiredBits);
  }

  /// Decodes a filter. The result is valid only if `in.ok()` is still true.
  public static CrdsFilter read(WireReader in) {
    return new CrdsFilter(Bloom.read(in), in.u64(), in.u32());
  }

  /// Serializes the filter.
  public void write(WireWriter out) {
    bloom.write(out);
    out.u64(mask).u32(maskBits);
  }
}
