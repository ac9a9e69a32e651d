package org.vexor.turbine.erasure;

import static org.vexor.turbine.erasure.GaloisField.ORDER;
import static org.vexor.turbine.erasure.GaloisField.exp;
import static org.vexor.turbine.erasure.GaloisField.log;
import static org.vexor.turbine.erasure.GaloisField.multiply;

import java.util.Arrays;

/// Encodes and recovers FEC sets of 32 data and 32 coding shards with the additive FFT of Lin,
/// Chung and Han, "Novel Polynomial Basis and Its Application to Reed-Solomon Erasure Codes"
/// (2014). Encoding takes 129 row multiplications and recovery at most 482, whereas Lagrange
/// interpolation takes 1,024. Not thread-safe.
///
/// A row is the bytes of one shard. Each byte position is a separate polynomial `f` over GF(2^8),
/// and row `x` holds the value `f(x)`. The inverse transform converts these values to coefficients
/// in a basis of products of the polynomials `W(k)`, where `W(k)` is 0 at the field elements below
/// `2^k` and 1 at `2^k`. The forward transform converts them back.
final class AdditiveFft {
  static final int DATA = 32;
  static final int POINTS = 2 * DATA;

  private static final int LEVELS = 6;
  private static final long CODE_ROW_MASK = -1L << DATA;

  /// `TWIDDLES[k][x]` is the value of `W(k)` at `x`.
  private static final int[][] TWIDDLES = new int[LEVELS][POINTS];

  /// The formal derivative of `W(k)`, which is a constant.
  private static final int[] DERIVATIVES = new int[LEVELS];

  static {
    // W(k) is s(k) divided by its value at 2^k, where s(0) = x and s(k+1) = s(k) * (s(k) +
    // s(k)(2^k)). `values` holds s(level) at each point.
    int[] values = new int[POINTS];
    Arrays.setAll(values, x -> x);
    int derivative = 1;
    for (int level = 0; level < LEVELS; level++) {
      int pivot = values[1 << level];
      int inverse = exp((ORDER - log(pivot)) % ORDER);
      DERIVATIVES[level] = multiply(derivative, inverse);
      derivative = multiply(derivative, pivot);
      for (int x = 0; x < POINTS; x++) {
        TWIDDLES[level][x] = multiply(values[x], inverse);
        values[x] = multiply(values[x], values[x] ^ pivot);
      }
    }
  }

  private final GaloisKernel kernel;
  private final byte[][] rows;
  private final int[] logLocator = new int[POINTS];

  /// Creates a transform that works in place on `rows`.
  ///
  /// @param rows at least [#POINTS] rows; the transform may swap elements of this array
  AdditiveFft(GaloisKernel kernel, byte[][] rows) {
    this.kernel = kernel;
    this.rows = rows;
  }

  /// Computes the missing rows from the present ones. The content of the present rows is undefined
  /// afterwards.
  ///
  /// @param presentMask bit `x` is set if row `x` is present; exactly [#DATA] bits must be set
  void recover(long presentMask) {
    if (presentMask == ~CODE_ROW_MASK) {
      encode();
      return;
    }
    // Let L be the locator polynomial, whose roots are the missing points. Then f * L is known at
    // every point, and at a missing point f equals the quotient of derivatives (f * L)' / L'.
    evaluateLocator(~presentMask);
    for (int x = 0; x < POINTS; x++) {
      if ((presentMask >>> x & 1) != 0) {
        kernel.multiply(rows[x], exp(logLocator[x]));
      } else {
        Arrays.fill(rows[x], (byte) 0);
      }
    }
    toCoefficients(0, LEVELS - 1, presentMask);
    addDerivative();
    toValues(0, LEVELS - 1, ~presentMask);
    for (long remainingBits = ~presentMask;
        remainingBits != 0;
        remainingBits &= remainingBits - 1) {
      int x = Long.numberOfTrailingZeros(remainingBits);
      kernel.multiply(rows[x], exp((ORDER - logLocator[x]) % ORDER));
    }
  }

  private void encode() {
    toCoefficients(0, LEVELS - 2, ~CODE_ROW_MASK);
    for (int x = 0; x < DATA; x++) {
      byte[] coefficients = rows[x];
      rows[x] = rows[DATA + x];
      rows[DATA + x] = coefficients;
    }
    toValues(DATA, LEVELS - 2, CODE_ROW_MASK);
  }

  /// Fills `logLocator`. With `L` the polynomial whose roots are the bits set in `roots`, it gets
  /// the logarithm of the derivative `L'` at those roots, and that of `L` at the other points.
  private void evaluateLocator(long roots) {
    for (int x = 0; x < POINTS; x++) {
      int sum = 0;
      for (long remainingBits = roots & ~(1L << x);
          remainingBits != 0;
          remainingBits &= remainingBits - 1) {
        sum += log(x ^ Long.numberOfTrailingZeros(remainingBits));
      }
      logLocator[x] = sum % ORDER;
    }
  }

  /// Applies the inverse transform to the `2 << level` rows that start at `first`. Skips ranges
  /// without a bit in `nonzeroMask`, because their rows are all zero.
  private void toCoefficients(int first, int level, long nonzeroMask) {
    if (level < 0 || !intersects(nonzeroMask, first, level)) {
      return;
    }
    int half = 1 << level;
    toCoefficients(first, level - 1, nonzeroMask);
    toCoefficients(first + half, level - 1, nonzeroMask);
    int twiddle = TWIDDLES[level][first];
    for (int x = first; x < first + half; x++) {
      if (twiddle == 0) {
        kernel.add(rows[x + half], rows[x]);
      } else {
        kernel.inverseButterfly(rows[x], rows[x + half], twiddle);
      }
    }
  }

  /// Applies the forward transform to the `2 << level` rows that start at `first`. Skips ranges
  /// without a bit in `outputMask`, because their values are not needed.
  private void toValues(int first, int level, long outputMask) {
    if (level < 0 || !intersects(outputMask, first, level)) {
      return;
    }
    int half = 1 << level;
    int twiddle = TWIDDLES[level][first];
    for (int x = first; x < first + half; x++) {
      if (twiddle == 0) {
        kernel.add(rows[x + half], rows[x]);
      } else {
        kernel.butterfly(rows[x], rows[x + half], twiddle);
      }
    }
    toValues(first, level - 1, outputMask);
    toValues(first + half, level - 1, outputMask);
  }

  /// Adds the formal derivative of the polynomial `f * L` to its coefficients, in place. The sum
  /// serves as the derivative, because `f * L` itself is zero at the points to be recovered.
  private void addDerivative() {
    for (int x = 0; x < POINTS; x++) {
      for (int clearBits = ~x & (POINTS - 1); clearBits != 0; clearBits &= clearBits - 1) {
        int level = Integer.numberOfTrailingZeros(clearBits);
        if (DERIVATIVES[level] == 1) {
          kernel.add(rows[x], rows[x | 1 << level]);
        } else {
          kernel.multiplyAdd(rows[x], rows[x | 1 << level], DERIVATIVES[level]);
        }
      }
    }
  }

  private static boolean intersects(long points, int first, int level) {
    return points >>> first << (POINTS - (2 << level)) != 0;
  }
}
