package org.vexor.localnet;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.crypto.Ed25519Signer;
import org.vexor.solana.transaction.Message;
import org.vexor.solana.transaction.MessageBuilder;
import org.vexor.solana.transaction.SystemProgram;
import org.vexor.solana.transaction.Transaction;
import org.vexor.solana.transaction.TransactionSigner;

/// Generates signed transfers between a few accounts. Each moves one lamport more than the last,
/// which makes it unique. Not thread-safe.
final class Transfers {
  private static final int ACCOUNTS = 16;

  private final List<Account> accounts;
  private long count;

  /// @param accounts the result of [#accounts(long)]
  Transfers(List<Account> accounts) {
    this.accounts = accounts;
  }

  /// Generates the accounts. Key generation is slow, so do this once per cluster.
  static List<Account> accounts(long seed) {
    // Split, so that the keys differ from the identities of the same seed.
    SplittableRandom random = new SplittableRandom(seed).split();
    List<Account> accounts = new ArrayList<>();
    for (int i = 0; i < ACCOUNTS; i++) {
      accounts.add(new Account(new Ed25519Signer(Cluster.keypair(random))));
    }
    return List.copyOf(accounts);
  }

  /// A fee payer.
  record Account(Ed25519Signer signer) implements TransactionSigner {
    @Override
    public Pubkey pubkey() {
      return signer.publicKey();
    }

    @Override
    public Signature sign(byte[] message) {
      return signer.sign(message);
    }
  }

  Transaction next(Hash recentBlockhash) {
    Account from = accounts.get((int) (count % ACCOUNTS));
    Account to = accounts.get((int) ((count + 1) % ACCOUNTS));
    count++;
    Message message =
        new MessageBuilder(from.pubkey())
            .add(SystemProgram.transfer(from.pubkey(), to.pubkey(), count))
            .buildLegacy(recentBlockhash);
    return Transaction.sign(message, List.of(from));
  }

  long count() {
    return count;
  }
}
