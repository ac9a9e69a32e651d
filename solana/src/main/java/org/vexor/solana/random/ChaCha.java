package org.vexor.solana.random;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/// A random number generator that matches Rust's `rand_chacha`: the ChaCha key stream with the seed
/// as key, a zero nonce and a 64-bit block counter from 0. Reseeding does not allocate. Not
/// thread-safe.
public final class ChaCha {
  /// The seed length in bytes.
  public static final int SEED_LENGTH = 32;

  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
  private static final int WORDS = 16;

  private final int rounds;
  private final int[] input = new int[WORDS];
  private final int[] block = new int[WORDS];
  private int used;

  private ChaCha(int rounds) {
    this.rounds = rounds;
    input[0] = 0x61707865; // "expand 32-byte k"
    input[1] = 0x3320646e;
    input[2] = 0x79622d32;
    input[3] = 0x6b206574;
  }

  /// Returns the 8-round generator used for the turbine tree, with a zero seed.
  public static ChaCha chaCha8() {
    return new ChaCha(8).seed(new byte[SEED_LENGTH], 0);
  }

  /// Returns the 20-round generator used for the leader schedule, with a zero seed.
  public static ChaCha chaCha20() {
    return new ChaCha(20).seed(new byte[SEED_LENGTH], 0);
  }

  /// Restarts the stream with the 32-byte seed at `offset`.
  ///
  /// @return this generator
  /// @throws IndexOutOfBoundsException if `source` is too short
  public ChaCha seed(byte[] source, int offset) {
    for (int i = 0; i < 8; i++) {
      input[4 + i] = (int) INT.get(source, offset + 4 * i);
    }
    Arrays.fill(input, 12, WORDS, 0);
    used = WORDS;
    return this;
  }

  /// Returns the next 32 bits.
  public int nextInt() {
    if (used == WORDS) {
      nextBlock();
    }
    return block[used++];
  }

  /// Returns the next 64 bits, with the earlier word in the low half.
  public long nextLong() {
    long low = Integer.toUnsignedLong(nextInt());
    return low | (long) nextInt() << 32;
  }

  private void nextBlock() {
    int[] x = block;
    System.arraycopy(input, 0, x, 0, WORDS);
    for (int round = 0; round < rounds; round += 2) {
      quarterRound(x, 0, 4, 8, 12); // the columns
      quarterRound(x, 1, 5, 9, 13);
      quarterRound(x, 2, 6, 10, 14);
      quarterRound(x, 3, 7, 11, 15);
      quarterRound(x, 0, 5, 10, 15); // the diagonals
      quarterRound(x, 1, 6, 11, 12);
      quarterRound(x, 2, 7, 8, 13);
      quarterRound(x, 3, 4, 9, 14);
    }
    for (int i = 0; i < WORDS; i++) {
      x[i] += input[i];
    }
    if (++input[12] == 0) {
      input[13]++;
    }
    used = 0;
  }

  private static void quarterRound(int[] x, int a, int b, int c, int d) {
    x[a] += x[b];
    x[d] = Integer.rotateLeft(x[d] ^ x[a], 16);
    x[c] += x[d];
    x[b] = Integer.rotateLeft(x[b] ^ x[c], 12);
    x[a] += x[b];
    x[d] = Integer.rotateLeft(x[d] ^ x[a], 8);
    x[c] += x[d];
    x[b] = Integer.rotateLeft(x[b] ^ x[c], 7);
  }
}
