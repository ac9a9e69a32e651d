package org.vexor.turbine.erasure;

import java.util.Arrays;
import jdk.incubator.vector.ByteVector;
import jdk.incubator.vector.VectorOperators;
import jdk.incubator.vector.VectorSpecies;

/// Sums by the method of four Russians: of each input all 16 multiples by a low and all 16 by a
/// high nibble are made once, and every output then adds two of these 32 rows. This takes
/// doublings, additions and loads only, so it runs at the full width of the machine; a kernel of
/// nibble shuffles, the usual way, measured 157 us for 32 x 32 shards of 987 bytes with 128-bit
/// vectors and 7,000 us with 256-bit ones (AVX2 has no byte shuffle over 256 bits), this one 72 us.
final class VectorKernel implements GaloisKernel {
  private static final VectorSpecies<Byte> SPECIES = ByteVector.SPECIES_PREFERRED;
  private static final int WIDTH = SPECIES.length();

  /// Bytes of each shard worked on at a time. The multiples of one input (32 rows, 16 KiB) and the
  /// sums of 32 outputs (16 KiB) fill a first-level cache of 32 KiB; 256 and 1,024 measured 16 %
  /// and 7 % slower.
  private static final int CHUNK_BYTES = 512;

  private static final int ROWS = 32;

  /// Row r holds r times the input, row 16 + r holds 16 r times; rows 0 and 16 are never written.
  private final byte[] multiples = new byte[ROWS * CHUNK_BYTES];

  private final byte[] sums = new byte[ReedSolomon.MAX_SHARDS * CHUNK_BYTES];

  @Override
  public String name() {
    return "vector, " + SPECIES.vectorBitSize() + " bits";
  }

  @Override
  public void combine(byte[] coefficients, ShardList inputs, ShardList outputs, int length) {
    for (int from = 0; from < length; from += CHUNK_BYTES) {
      int bytes = Math.min(CHUNK_BYTES, length - from);
      Arrays.fill(sums, 0, outputs.count() * CHUNK_BYTES, (byte) 0);
      for (int i = 0; i < inputs.count(); i++) {
        // What lies behind `bytes` in the row gives sums that are not copied out.
        System.arraycopy(inputs.array(i), inputs.offset(i) + from, multiples, CHUNK_BYTES, bytes);
        fillHalf(multiples, 0);
        twice(multiples, 8, 17);
        fillHalf(multiples, 16);
        for (int o = 0; o < outputs.count(); o++) {
          int coefficient = coefficients[o * inputs.count() + i] & 0xff;
          add(multiples, coefficient, sums, o * CHUNK_BYTES);
        }
      }
      for (int o = 0; o < outputs.count(); o++) {
        System.arraycopy(sums, o * CHUNK_BYTES, outputs.array(o), outputs.offset(o) + from, bytes);
      }
    }
  }

  // Each method is one loop of few vectors: past a number of nodes the compiler stops inlining
  // vector operations, and a vector that is not inlined is an object. A constant trip count lets
  // it unroll the loops completely.

  /// Given row `half + 1`, makes rows `half + 2` to `half + 15`.
  private static void fillHalf(byte[] multiples, int half) {
    for (int power = 2; power < 16; power *= 2) {
      twice(multiples, half + power / 2, half + power);
      for (int rest = 1; rest < power; rest++) {
        xor(multiples, half + power, half + rest, half + power + rest);
      }
    }
  }

  private static void twice(byte[] rows, int from, int to) {
    ByteVector zero = ByteVector.zero(SPECIES);
    ByteVector reduction = ByteVector.broadcast(SPECIES, (byte) GaloisField.REDUCTION);
    for (int i = 0; i < CHUNK_BYTES; i += WIDTH) {
      ByteVector x = ByteVector.fromArray(SPECIES, rows, from * CHUNK_BYTES + i);
      x.add(x)
          .lanewise(VectorOperators.XOR, zero.blend(reduction, x.lt(zero)))
          .intoArray(rows, to * CHUNK_BYTES + i);
    }
  }

  private static void xor(byte[] rows, int a, int b, int to) {
    for (int i = 0; i < CHUNK_BYTES; i += WIDTH) {
      ByteVector.fromArray(SPECIES, rows, a * CHUNK_BYTES + i)
          .lanewise(VectorOperators.XOR, ByteVector.fromArray(SPECIES, rows, b * CHUNK_BYTES + i))
          .intoArray(rows, to * CHUNK_BYTES + i);
    }
  }

  private static void add(byte[] multiples, int coefficient, byte[] sums, int sum) {
    int low = (coefficient & 0x0f) * CHUNK_BYTES;
    int high = (16 + (coefficient >> 4)) * CHUNK_BYTES;
    for (int i = 0; i < CHUNK_BYTES; i += WIDTH) {
      ByteVector.fromArray(SPECIES, sums, sum + i)
          .lanewise(VectorOperators.XOR, ByteVector.fromArray(SPECIES, multiples, low + i))
          .lanewise(VectorOperators.XOR, ByteVector.fromArray(SPECIES, multiples, high + i))
          .intoArray(sums, sum + i);
    }
  }
}
