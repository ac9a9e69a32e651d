package org.vexor.turbine.erasure;

import static org.vexor.turbine.erasure.GaloisField.ORDER;
import static org.vexor.turbine.erasure.GaloisField.exp;
import static org.vexor.turbine.erasure.GaloisField.log;

import java.util.Arrays;

/// Computes the Lagrange coefficients with which missing Reed-Solomon shards are recovered from
/// present ones. Shard `x` is the value of a polynomial over GF(2^8) at the point `x`. The
/// coefficient of the present point `x` for the missing point `y` is `A(y) / ((y - x) A'(x))`,
/// where `A(t)` is the product of `t - x` over all present points.
///
/// Only the coefficients for the last erasure pattern are cached, which helps an encoder because it
/// always uses the same pattern. A larger cache would not help a decoder: there are 10^18 ways to
/// lose 32 of 64 shards, and computing the coefficients takes only 1/14 as long as applying them.
final class Interpolation {
  private final int[] from = new int[ReedSolomon.MAX_DATA];
  private final int[] to = new int[ReedSolomon.MAX_SHARDS];
  private int fromCount;
  private int toCount;
  private final int[] logDerivative = new int[ReedSolomon.MAX_DATA];
  private final byte[] coefficients = new byte[ReedSolomon.MAX_DATA * ReedSolomon.MAX_SHARDS];

  /// Returns the coefficients for an erasure pattern.
  ///
  /// @param newFrom the distinct points whose values are known
  /// @param newTo the points whose values are wanted, disjoint from `newFrom`
  /// @return one row of `newFromCount` coefficients per point of `newTo`; valid until the next call
  byte[] coefficients(int[] newFrom, int newFromCount, int[] newTo, int newToCount) {
    if (!Arrays.equals(from, 0, fromCount, newFrom, 0, newFromCount)
        || !Arrays.equals(to, 0, toCount, newTo, 0, newToCount)) {
      System.arraycopy(newFrom, 0, from, 0, newFromCount);
      System.arraycopy(newTo, 0, to, 0, newToCount);
      fromCount = newFromCount;
      toCount = newToCount;
      compute();
    }
    return coefficients;
  }

  private void compute() {
    for (int i = 0; i < fromCount; i++) {
      int sum = 0;
      for (int j = 0; j < fromCount; j++) {
        if (j != i) {
          sum += log(from[i] ^ from[j]);
        }
      }
      logDerivative[i] = sum % ORDER;
    }
    for (int row = 0; row < toCount; row++) {
      int point = to[row];
      int sum = 0;
      for (int i = 0; i < fromCount; i++) {
        sum += log(point ^ from[i]);
      }
      int logProduct = sum % ORDER + 2 * ORDER; // 2 * ORDER keeps logQuotient non-negative
      for (int i = 0; i < fromCount; i++) {
        int logQuotient = logProduct - log(point ^ from[i]) - logDerivative[i];
        coefficients[row * fromCount + i] = (byte) exp(logQuotient % ORDER);
      }
    }
  }
}
