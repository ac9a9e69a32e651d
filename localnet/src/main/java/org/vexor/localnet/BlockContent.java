package org.vexor.localnet;

import java.security.MessageDigest;
import java.util.Optional;
import org.vexor.base.Digests;
import org.vexor.localnet.bank.Bank;
import org.vexor.solana.Hash;
import org.vexor.solana.transaction.Message;
import org.vexor.solana.transaction.Transaction;
import org.vexor.solana.transaction.WellKnownPrograms;

/// Accumulates the counts, digests and bank of a block under construction. Not thread-safe.
final class BlockContent {
  private final MessageDigest signatures = Digests.sha256();
  private final MessageDigest wire = Digests.sha256();
  private Optional<Bank> bank;
  private int transactions;
  private int votes;
  private int entries;

  /// @param parent the parent block's bank; empty if transactions are not executed
  BlockContent(long slot, Optional<Bank> parent) {
    bank = parent.map(from -> from.next(slot));
  }

  /// Discards the transactions so far, after a parent change. The digests still cover them, as a
  /// receiver's do.
  void restart(long slot, Optional<Bank> parent) {
    bank = parent.map(from -> from.next(slot));
    transactions = 0;
    votes = 0;
    entries = 0;
  }

  /// Executes and adds a transaction. Returns false if the bank refuses it.
  boolean add(Transaction transaction) {
    if (bank.isPresent() && !bank.get().execute(transaction).isCharged()) {
      return false;
    }
    transactions++;
    signatures.update(transaction.signatures().getFirst().bytes());
    wire.update(transaction.toByteArray());
    votes += isVote(transaction) ? 1 : 0;
    return true;
  }

  private static boolean isVote(Transaction transaction) {
    Message message = transaction.message();
    return message.instructions().size() == 1
        && message
            .accounts()
            .get(message.instructions().getFirst().programIndex())
            .equals(WellKnownPrograms.VOTE);
  }

  void addEntries(int count) {
    entries += count;
  }

  /// Returns the bank after this block's transactions.
  Optional<Bank> bank() {
    return bank;
  }

  /// Returns the summary against which receivers are checked. Call it once, when the block is
  /// complete.
  ProducedBlock summarize(int shreds, Hash blockhash) {
    return new ProducedBlock(
        shreds,
        entries,
        transactions,
        votes,
        blockhash,
        Hash.of(signatures.digest()),
        Hash.of(wire.digest()));
  }
}
