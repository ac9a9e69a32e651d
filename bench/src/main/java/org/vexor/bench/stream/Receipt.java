package org.vexor.bench.stream;

import java.nio.ByteBuffer;
import org.vexor.bench.mainnet.TransactionMix;
import org.vexor.proto.SubscribeUpdateDeshred;

/// When a receiver had a transaction of [TransactionMix], in the time of `System.nanoTime`.
///
/// @param index the transaction's index in its block
record Receipt(long slot, int index, long timeNs) {
  /// @param signature positioned at the start of the transaction's first signature
  static Receipt of(long slot, ByteBuffer signature, long timeNs) {
    return new Receipt(
        slot, signature.getInt(signature.position() + TransactionMix.INDEX_OFFSET), timeNs);
  }

  static Receipt of(SubscribeUpdateDeshred update, long timeNs) {
    var transaction = update.getDeshredTransaction();
    return of(
        transaction.getSlot(),
        transaction.getTransaction().getSignature().asReadOnlyByteBuffer(),
        timeNs);
  }

  static Receipt parse(String line) {
    String[] words = line.split(" ", -1);
    return new Receipt(
        Long.parseLong(words[0]), Integer.parseInt(words[1]), Long.parseLong(words[2]));
  }

  /// The line that [#parse] reads.
  String line() {
    return slot + " " + index + " " + timeNs;
  }
}
