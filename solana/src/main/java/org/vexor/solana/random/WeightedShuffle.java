package org.vexor.solana.random;

import java.util.Arrays;
import java.util.Objects;

/// A weighted random permutation of indexes that matches agave gossip/src/weighted_shuffle.rs.
///
/// Each draw takes O(log n), and removes an index chosen in proportion to the remaining weights.
/// Indexes of zero weight come last, in uniform order. [#reset] restores all indexes by array
/// copies, so one instance serves many shuffles:
///
/// ```
/// shuffle.reset(); shuffle.remove(leader); random.seed(seed, 0);
/// for (int i; (i = shuffle.next(random)) >= 0; ) ...
/// ```
///
/// Only [#weights] allocates, when it must grow. Not thread-safe.
public final class WeightedShuffle {
  /// Returned by [#next] when no index is left.
  public static final int EXHAUSTED = -1;

  // A complete binary tree over `leaves` leaves; left[node] is the sum of the node's left half.
  private int leaves = 1;
  private int count;
  private long total;
  private int zeroCount;
  private long[] left = new long[1];
  private long[] weights = new long[1];
  private int[] zeros = new int[1]; // indices of weight 0, ascending

  private long remainingTotal;
  private int remainingZeroCount;
  private long[] remainingLeft = new long[1];
  private long[] remainingWeights = new long[1];
  private int[] remainingZeros = new int[1];

  /// Copies the first `length` unsigned weights, and resets. A weight that would overflow the
  /// running sum counts as 0.
  ///
  /// @throws IndexOutOfBoundsException if the array is too short
  public void weights(long[] newWeights, int length) {
    grow(length);
    Arrays.fill(left, 0, leaves, 0);
    count = length;
    total = 0;
    zeroCount = 0;
    for (int i = 0; i < length; i++) {
      long weight = newWeights[i];
      boolean overflows = Long.compareUnsigned(total + weight, total) < 0;
      weights[i] = overflows ? 0 : weight;
      if (weights[i] == 0) {
        zeros[zeroCount++] = i;
      } else {
        total += weight;
        add(left, i, weight);
      }
    }
    reset();
  }

  /// Restores all indexes.
  public void reset() {
    remainingTotal = total;
    remainingZeroCount = zeroCount;
    System.arraycopy(left, 0, remainingLeft, 0, leaves);
    System.arraycopy(weights, 0, remainingWeights, 0, count);
    System.arraycopy(zeros, 0, remainingZeros, 0, zeroCount);
  }

  /// Excludes `index` until the next [#reset], if it is still present.
  ///
  /// @throws IndexOutOfBoundsException if it is out of range
  public void remove(int index) {
    Objects.checkIndex(index, count);
    if (remainingWeights[index] != 0) {
      take(index);
      return;
    }
    for (int i = 0; i < remainingZeroCount; i++) {
      if (remainingZeros[i] == index) {
        remainingZeroCount--;
        System.arraycopy(remainingZeros, i + 1, remainingZeros, i, remainingZeroCount - i);
        return;
      }
    }
  }

  /// Draws the next index, or [#EXHAUSTED].
  public int next(ChaCha random) {
    if (remainingTotal != 0) {
      int index = find(Uniform.single(random, remainingTotal));
      take(index);
      return index;
    }
    if (remainingZeroCount == 0) {
      return EXHAUSTED;
    }
    int at = (int) Uniform.single(random, remainingZeroCount);
    int index = remainingZeros[at];
    remainingZeros[at] = remainingZeros[--remainingZeroCount];
    return index;
  }

  /// Returns the smallest index whose cumulative weight exceeds `drawn`.
  private int find(long drawn) {
    int node = 1;
    while (node < leaves) {
      // Branch-free, like add: a branch here would be mispredicted half the time.
      long leftSum = remainingLeft[node];
      int right = Long.compareUnsigned(drawn, leftSum) >= 0 ? 1 : 0;
      drawn -= leftSum & -(long) right;
      node = 2 * node + right;
    }
    return node - leaves;
  }

  private void take(int index) {
    long weight = remainingWeights[index];
    remainingWeights[index] = 0;
    remainingTotal -= weight;
    add(remainingLeft, index, -weight);
  }

  private void add(long[] tree, int index, long weight) {
    for (int node = leaves + index; node > 1; node >>= 1) {
      tree[node >> 1] += weight & (node & 1) - 1L;
    }
  }

  private void grow(int length) {
    leaves = Math.max(1, Integer.highestOneBit(Math.max(1, length - 1)) << (length > 1 ? 1 : 0));
    if (weights.length < length) {
      weights = new long[leaves];
      remainingWeights = new long[leaves];
      zeros = new int[leaves];
      remainingZeros = new int[leaves];
      left = new long[leaves];
      remainingLeft = new long[leaves];
    }
  }
}
