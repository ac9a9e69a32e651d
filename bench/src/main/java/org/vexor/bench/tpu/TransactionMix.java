package org.vexor.bench.tpu;

import java.nio.ByteBuffer;
import org.vexor.solana.Signature;

/// Dummy transactions of mainnet's sizes, as in the Agave peer. Neither server parses them. Not
/// thread-safe.
final class TransactionMix {
  private final byte[][] transactions = {
    new byte[360], new byte[680], new byte[1_040], new byte[1_232]
  };
  private final ByteBuffer signature = ByteBuffer.allocate(Signature.LENGTH);
  private int nextIndex;
  private long sequence;

  byte[] next() {
    byte[] transaction = transactions[nextIndex];
    nextIndex = (nextIndex + 1) % transactions.length;
    return transaction;
  }

  /// Returns a unique fake signature, because the sender refuses duplicates.
  Signature uniqueSignature() {
    signature.putLong(0, ++sequence * 0x9e3779b97f4a7c15L);
    return Signature.of(signature.array());
  }
}
