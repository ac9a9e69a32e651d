package org.vexor.solana.vector;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/// The SHA-256 compression function for one message in each vector lane. Word `t` of lane `n` is at
/// index `t * lanes() + n` of an array. Implementations are stateless.
interface Sha256Kernel {
  int BLOCK_WORDS = 16;
  int STATE_WORDS = 8;
  int ROUNDS = 64;

  VarHandle WORD = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

  int lanes();

  /// Copies `count` big-endian words from `offset` in `bytes` to one lane of `words`.
  void transpose(byte[] bytes, int offset, int count, int[] words, int lane);

  /// Hashes the padded messages in `words`, and leaves their digests in `state`.
  ///
  /// @param schedule scratch space for [#ROUNDS] words
  void hash(int[] words, int blocks, int[] schedule, int[] state);

  /// Returns the kernel for a vector width, or for the fastest one if `bits` is 0. Needs the Vector
  /// API.
  static Sha256Kernel of(int bits) {
    try {
      // By reflection, so that no other class depends on the optional module jdk.incubator.vector.
      return (Sha256Kernel)
          Class.forName("org.vexor.solana.vector.VectorSha256")
              .getDeclaredMethod("of", int.class)
              .invoke(null, bits);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("the SHA-256 vector kernel is missing from this build", e);
    }
  }
}
