package org.vexor.solana.crypto.lanes;

/// The Vector API implementation of [EquationLanes].
///
/// It computes sB - hA with fixed windows, from the most significant digit down. Each step doubles
/// four times and adds a multiple of -A for a radix-16 digit of h; every second step also adds a
/// multiple of B for a radix-256 digit of s. All lanes run the same operations on their own table
/// entries.
final class VectorEquation implements EquationLanes {
  private static final int WIDTH = FieldLanes.WIDTH;
  private static final int HASH_DIGITS = 64;

  private final byte[][] hashDigits = new byte[WIDTH][HASH_DIGITS];
  private final short[][] scalarDigits = new short[WIDTH][HASH_DIGITS / 2];
  private final long[][] expected = new long[WIDTH][LaneBytes.WORDS];
  private final boolean[] isKeyOdd = new boolean[WIDTH];
  private final long[] keyY = FieldLanes.zero();
  private final long[] words = new long[LaneBytes.WORDS];

  private final FieldPowers powers = new FieldPowers();
  private final KeyMultiples keys = new KeyMultiples(powers);
  private final int[] base = BaseMultiples.compute();
  private final PointLanes sum = new PointLanes();
  private final long[][] keyTerm = new long[4][FieldLanes.LIMBS * WIDTH];
  private final long[][] baseTerm = new long[3][FieldLanes.LIMBS * WIDTH];

  @Override
  public int width() {
    return WIDTH;
  }

  @Override
  public void load(
      int lane, byte[] hash, byte[] signature, int signatureOffset, byte[] key, int keyOffset) {
    Scalars.reduce(hash, words);
    Scalars.digitsOf16(words, hashDigits[lane]);
    Scalars.digitsOf256(signature, signatureOffset + 32, scalarDigits[lane]);
    for (int i = 0; i < LaneBytes.WORDS; i++) {
      expected[lane][i] = LaneBytes.word(signature, signatureOffset, i);
    }
    isKeyOdd[lane] = key[keyOffset + 31] < 0;
    LaneBytes.set(keyY, lane, key, keyOffset);
  }

  @Override
  public int check() {
    int onCurve = keys.compute(keyY, isKeyOdd);
    sum.reset();
    for (int i = HASH_DIGITS - 1; i >= 0; i--) {
      boolean isBaseDue = i % 2 == 0;
      // Fetch early: a vector load soon after scalar stores to its lanes would stall.
      fetch(i, isBaseDue);
      if (i < HASH_DIGITS - 1) {
        sum.doublePoint(false);
        sum.doublePoint(false);
        sum.doublePoint(false);
        sum.doublePoint(true);
      }
      sum.add(keyTerm[0], keyTerm[1], keyTerm[3], keyTerm[2], isBaseDue);
      if (isBaseDue) {
        sum.add(baseTerm[0], baseTerm[1], baseTerm[2], false);
      }
    }
    return onCurve & equalToExpected();
  }

  private void fetch(int digit, boolean isBaseDue) {
    for (int lane = 0; lane < WIDTH; lane++) {
      keys.fetch(hashDigits[lane][digit], lane, keyTerm);
    }
    for (int lane = 0; lane < WIDTH && isBaseDue; lane++) {
      fetchBase(scalarDigits[lane][digit / 2], lane);
    }
  }

  private void fetchBase(int digit, int lane) {
    int from = Math.abs(digit) * BaseMultiples.COORDINATES * FieldLanes.LIMBS;
    boolean isNegative = digit < 0;
    copyBase(from + (isNegative ? FieldLanes.LIMBS : 0), baseTerm[0], lane);
    copyBase(from + (isNegative ? 0 : FieldLanes.LIMBS), baseTerm[1], lane);
    copyBase(from + (isNegative ? 3 : 2) * FieldLanes.LIMBS, baseTerm[2], lane);
  }

  private void copyBase(int from, long[] to, int lane) {
    for (int limb = 0; limb < FieldLanes.LIMBS; limb++) {
      to[limb * WIDTH + lane] = base[from + limb];
    }
  }

  /// Returns a mask of the lanes whose compressed result equals their R.
  private int equalToExpected() {
    long[] inverse = keyTerm[0];
    long[] x = keyTerm[1];
    long[] y = keyTerm[2];
    powers.invert(sum.z, inverse);
    FieldLanes.multiply(sum.x, inverse, x);
    FieldLanes.multiply(sum.y, inverse, y);
    int equal = 0;
    for (int lane = 0; lane < WIDTH; lane++) {
      LaneBytes.canonical(x, lane, words);
      long sign = words[0] << 63;
      LaneBytes.canonical(y, lane, words);
      long[] r = expected[lane];
      boolean isEqual =
          words[0] == r[0] && words[1] == r[1] && words[2] == r[2] && (words[3] | sign) == r[3];
      equal |= isEqual ? 1 << lane : 0;
    }
    return equal;
  }
}
