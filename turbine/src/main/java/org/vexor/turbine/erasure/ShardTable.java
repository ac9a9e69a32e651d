package org.vexor.turbine.erasure;

import java.util.Arrays;
import java.util.Objects;

/// The locations of an FEC set's present and missing shards, with the data shards first. Reusable;
/// not thread-safe. The caller owns the arrays, which only [ReedSolomon] accesses.
public final class ShardTable {
  private static final byte[] UNSET = {};

  private final byte[][] arrays = new byte[ReedSolomon.MAX_SHARDS][];
  private final int[] offsets = new int[ReedSolomon.MAX_SHARDS];
  private final boolean[] present = new boolean[ReedSolomon.MAX_SHARDS];
  private int dataCount;
  private int shardCount;

  /// Creates an empty table. Call [#reset] before using it.
  public ShardTable() {
    Arrays.fill(arrays, UNSET);
  }

  /// Clears the table and sets the shard counts.
  ///
  /// @throws IllegalArgumentException unless both counts are 1..67
  public void reset(int dataCount, int codeCount) {
    if (dataCount < 1
        || dataCount > ReedSolomon.MAX_DATA
        || codeCount < 1
        || codeCount > ReedSolomon.MAX_CODE) {
      throw new IllegalArgumentException(
          "FEC set with %d data and %d coding shards: both counts must be 1..%d"
              .formatted(dataCount, codeCount, ReedSolomon.MAX_DATA));
    }
    this.dataCount = dataCount;
    shardCount = dataCount + codeCount;
    Arrays.fill(arrays, 0, shardCount, UNSET);
    Arrays.fill(present, 0, shardCount, false);
  }

  /// Sets the location of a present shard.
  public void present(int shard, byte[] array, int offset) {
    set(shard, array, offset, true);
  }

  /// Sets where a missing shard is to be written.
  public void missing(int shard, byte[] array, int offset) {
    set(shard, array, offset, false);
  }

  private void set(int shard, byte[] array, int offset, boolean isPresent) {
    Objects.checkIndex(shard, shardCount);
    arrays[shard] = array;
    offsets[shard] = offset;
    present[shard] = isPresent;
  }

  /// Returns the number of data shards.
  public int dataCount() {
    return dataCount;
  }

  /// Returns the number of data and coding shards.
  public int shardCount() {
    return shardCount;
  }

  /// Returns whether a shard is present.
  public boolean isPresent(int shard) {
    return present[Objects.checkIndex(shard, shardCount)];
  }

  void checkBounds(int shard, int length) {
    Objects.checkFromIndexSize(offsets[shard], length, arrays[shard].length);
  }

  void read(int shard, int offset, byte[] row, int length) {
    System.arraycopy(arrays[shard], offsets[shard] + offset, row, 0, length);
  }

  void write(int shard, int offset, byte[] row, int length) {
    System.arraycopy(row, 0, arrays[shard], offsets[shard] + offset, length);
  }

  void markPresent(int shard) {
    present[shard] = true;
  }
}
