package org.vexor.solana.random;

/// Uniform sampling from `[0, n)` that matches Rust's rand 0.8, where `n` is unsigned and not 0.
/// The crate's two methods have different rejection zones and so give different results; use the
/// one that Agave uses for the same purpose.
public final class Uniform {
  private Uniform() {}

  /// Samples like `Rng::gen_range`, as the weighted shuffle does.
  public static long single(ChaCha random, long n) {
    return draw(random, n, (n << Long.numberOfLeadingZeros(n)) - 1);
  }

  /// Samples like a `Uniform` distribution, as the weighted index does.
  public static long instance(ChaCha random, long n) {
    return draw(random, n, instanceZone(n));
  }

  static long instanceZone(long n) {
    return -1 - Long.remainderUnsigned(-n, n);
  }

  /// Draws words until the low half of `word * n` is at most `zone`, and returns the high half.
  static long draw(ChaCha random, long n, long zone) {
    if (n == 0) {
      throw new IllegalArgumentException("cannot sample from the empty range [0, 0)");
    }
    while (true) {
      long word = random.nextLong();
      if (Long.compareUnsigned(word * n, zone) <= 0) {
        return Math.unsignedMultiplyHigh(word, n);
      }
    }
  }
}
