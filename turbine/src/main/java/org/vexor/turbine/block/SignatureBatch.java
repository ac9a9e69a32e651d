package org.vexor.turbine.block;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.agrona.collections.IntArrayList;
import org.vexor.solana.crypto.SignatureVerifier;
import org.vexor.solana.crypto.SignedMessage;
import org.vexor.solana.transaction.TransactionView;

/// Collects the transaction signatures of an entry batch and verifies them together. Not
/// thread-safe.
final class SignatureBatch {
  private final SignatureVerifier verifier;
  private final List<SignedMessage> signed = new ArrayList<>();

  /// For each element of `signed`, the index of the transaction that it belongs to.
  private final IntArrayList transactionIndexes = new IntArrayList();

  private int transactionCount;

  SignatureBatch(SignatureVerifier verifier) {
    this.verifier = verifier;
  }

  /// Adds a transaction, whose bytes must stay unchanged until [#countValid].
  void add(TransactionView transaction) {
    boolean isWellFormed =
        transaction.verify(
            (bytes, key, signature, message, length) -> {
              signed.add(new SignedMessage(bytes, message, length, bytes, signature, bytes, key));
              transactionIndexes.addInt(transactionCount);
              return true;
            });
    transactionCount += isWellFormed ? 1 : 0;
  }

  /// Returns the number of transactions whose signatures are all valid, and clears the batch.
  int countValid() {
    BitSet invalid = new BitSet(transactionCount);
    verifier.verifyMany(signed).stream().forEach(i -> invalid.set(transactionIndexes.getInt(i)));
    int valid = transactionCount - invalid.cardinality();
    signed.clear();
    transactionIndexes.clear();
    transactionCount = 0;
    return valid;
  }
}
