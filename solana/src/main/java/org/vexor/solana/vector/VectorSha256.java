package org.vexor.solana.vector;

import static jdk.incubator.vector.VectorOperators.LSHR;
import static jdk.incubator.vector.VectorOperators.ROR;
import static jdk.incubator.vector.VectorOperators.XOR;

import java.math.BigInteger;
import java.util.Arrays;
import jdk.incubator.vector.IntVector;
import jdk.incubator.vector.VectorSpecies;

/// A [Sha256Kernel] that uses the Vector API, with the names of FIPS 180-4, section 6.2.2.
///
/// C2 allocates vectors on the heap where it stops inlining, so none is passed to a method. No
/// branch depends on the input, so no input can invalidate the compiled code. There is a subclass
/// per vector width because C2 needs the species to be a constant.
abstract class VectorSha256 implements Sha256Kernel {
  private final int[] initialState = rootFractions(STATE_WORDS, 2);
  private final int[] roundConstants = rootFractions(ROUNDS, 3);

  /// See [Sha256Kernel#of].
  static Sha256Kernel of(int bits) {
    int width = bits > 0 ? bits : VectorWidth.fastest(IntVector.SPECIES_PREFERRED.vectorBitSize());
    if (width >= 512) {
      return new Bits512();
    }
    return width >= 256 ? new Bits256() : new Bits128();
  }

  /// Returns the first 32 fractional bits of a root of each of the first primes, in every lane.
  private int[] rootFractions(int primes, int degree) {
    int[] words = new int[primes * lanes()];
    BigInteger prime = BigInteger.ONE;
    for (int i = 0; i < words.length; i += lanes()) {
      prime = prime.nextProbablePrime();
      double root = StrictMath.pow(prime.doubleValue(), 1.0 / degree);
      Arrays.fill(words, i, i + lanes(), (int) (long) Math.scalb(root, Integer.SIZE));
    }
    return words;
  }

  abstract VectorSpecies<Integer> species();

  @Override
  public final int lanes() {
    return species().length();
  }

  @Override
  public final void transpose(byte[] bytes, int offset, int count, int[] words, int lane) {
    int n = species().length();
    for (int t = 0; t < count; t++) {
      words[t * n + lane] = (int) WORD.get(bytes, offset + t * Integer.BYTES);
    }
  }

  @Override
  public final void hash(int[] words, int blocks, int[] schedule, int[] state) {
    int blockLength = BLOCK_WORDS * lanes();
    System.arraycopy(initialState, 0, state, 0, initialState.length);
    for (int block = 0; block < blocks; block++) {
      System.arraycopy(words, block * blockLength, schedule, 0, blockLength);
      expand(schedule);
      rounds(state, schedule);
      accumulate(state, schedule);
    }
  }

  private void accumulate(int[] state, int[] w) {
    VectorSpecies<Integer> species = species();
    for (int i = 0; i < STATE_WORDS * species.length(); i += species.length()) {
      IntVector.fromArray(species, state, i)
          .add(IntVector.fromArray(species, w, i))
          .intoArray(state, i);
    }
  }

  private void expand(int[] w) {
    VectorSpecies<Integer> species = species();
    int n = species.length();
    for (int t = BLOCK_WORDS * n; t < ROUNDS * n; t += n) {
      IntVector x = IntVector.fromArray(species, w, t - 15 * n);
      IntVector y = IntVector.fromArray(species, w, t - 2 * n);
      IntVector sigma0 =
          x.lanewise(ROR, 7).lanewise(XOR, x.lanewise(ROR, 18)).lanewise(XOR, x.lanewise(LSHR, 3));
      IntVector sigma1 =
          y.lanewise(ROR, 17)
              .lanewise(XOR, y.lanewise(ROR, 19))
              .lanewise(XOR, y.lanewise(LSHR, 10));
      IntVector.fromArray(species, w, t - 16 * n)
          .add(sigma0)
          .add(IntVector.fromArray(species, w, t - 7 * n))
          .add(sigma1)
          .intoArray(w, t);
    }
  }

  /// Leaves the final working variables at the start of `w`.
  private void rounds(int[] state, int[] w) {
    VectorSpecies<Integer> species = species();
    int n = species.length();
    int[] k = roundConstants;
    IntVector a = IntVector.fromArray(species, state, 0);
    IntVector b = IntVector.fromArray(species, state, n);
    IntVector c = IntVector.fromArray(species, state, 2 * n);
    IntVector d = IntVector.fromArray(species, state, 3 * n);
    IntVector e = IntVector.fromArray(species, state, 4 * n);
    IntVector f = IntVector.fromArray(species, state, 5 * n);
    IntVector g = IntVector.fromArray(species, state, 6 * n);
    IntVector h = IntVector.fromArray(species, state, 7 * n);
    for (int t = 0; t < ROUNDS * n; t += n) {
      IntVector choice = f.lanewise(XOR, g).and(e).lanewise(XOR, g);
      IntVector majority = a.and(b).or(a.or(b).and(c));
      IntVector sum0 =
          a.lanewise(ROR, 2).lanewise(XOR, a.lanewise(ROR, 13)).lanewise(XOR, a.lanewise(ROR, 22));
      IntVector sum1 =
          e.lanewise(ROR, 6).lanewise(XOR, e.lanewise(ROR, 11)).lanewise(XOR, e.lanewise(ROR, 25));
      IntVector t1 =
          h.add(IntVector.fromArray(species, w, t))
              .add(IntVector.fromArray(species, k, t))
              .add(choice)
              .add(sum1);
      h = g;
      g = f;
      f = e;
      e = d.add(t1);
      d = c;
      c = b;
      b = a;
      a = t1.add(sum0.add(majority));
    }
    a.intoArray(w, 0);
    b.intoArray(w, n);
    c.intoArray(w, 2 * n);
    d.intoArray(w, 3 * n);
    e.intoArray(w, 4 * n);
    f.intoArray(w, 5 * n);
    g.intoArray(w, 6 * n);
    h.intoArray(w, 7 * n);
  }

  private static final class Bits128 extends VectorSha256 {
    @Override
    VectorSpecies<Integer> species() {
      return IntVector.SPECIES_128;
    }
  }

  private static final class Bits256 extends VectorSha256 {
    @Override
    VectorSpecies<Integer> species() {
      return IntVector.SPECIES_256;
    }
  }

  private static final class Bits512 extends VectorSha256 {
    @Override
    VectorSpecies<Integer> species() {
      return IntVector.SPECIES_512;
    }
  }
}
