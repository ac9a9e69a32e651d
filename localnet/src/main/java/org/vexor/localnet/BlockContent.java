package org.vexor.localnet;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Optional;
import org.vexor.localnet.bank.Bank;
import org.vexor.solana.Hash;
import org.vexor.solana.transaction.Message;
import org.vexor.solana.transaction.Transaction;
import org.vexor.solana.transaction.WellKnownPrograms;

/// What one block holds while it is made, and what that does to the accounts. One thread.
final class BlockContent {
  private final Optional<Bank> bank;

  private final MessageDigest signatures = sha256();
  private final MessageDigest wire = sha256();
  private int transactions;
  private int votes;
  private int entries;

  /// @param parent the accounts that it begins with; empty where none are kept
  BlockContent(Optional<Bank> parent) {
    bank = parent.map(Bank::next);
  }

  private static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("SHA-256 is not available in this JDK", e);
    }
  }

  /// Adds a transaction, unless nobody pays for it.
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

  /// The accounts behind it.
  Optional<Bank> bank() {
    return bank;
  }

  /// What receivers must find. Once, at the end.
  MadeBlock made(int shreds, Hash blockhash) {
    return new MadeBlock(
        shreds,
        entries,
        transactions,
        votes,
        blockhash,
        Hash.of(signatures.digest()),
        Hash.of(wire.digest()));
  }
}
