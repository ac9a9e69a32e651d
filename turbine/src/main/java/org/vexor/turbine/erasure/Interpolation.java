package org.vexor.turbine.erasure;

import static org.vexor.turbine.erasure.GaloisField.ORDER;
import static org.vexor.turbine.erasure.GaloisField.exp;
import static org.vexor.turbine.erasure.GaloisField.log;

import java.util.Arrays;

/// Computes the Lagrange coefficients that give a polynomial's values at the missing shards' points
/// from those at the present ones: `c(y, x) = A(y) / ((y - x) A'(x))`, where `A(t)` is the product
/// of all `t - x`.
///
/// Only the last erasure pattern is cached, which is the one that an encoder repeats. Random losses
/// rarely repeat one of the 10^18 patterns of 32 in 64, and the coefficients cost only 1/14 of the
/// multiplication that follows.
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
      int logProduct = sum % ORDER + 2 * ORDER; // keeps the differences below non-negative
      for (int i = 0; i < fromCount; i++) {
        int logQuotient = logProduct - log(point ^ from[i]) - logDerivative[i];
        coefficients[row * fromCount + i] = (byte) exp(logQuotient % ORDER);
      }
    }
  }
}
