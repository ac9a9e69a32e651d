package org.vexor.localnet;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.vexor.localnet.bank.Account;
import org.vexor.localnet.bank.Bank;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.transaction.MessageBuilder;
import org.vexor.solana.transaction.SystemProgram;
import org.vexor.solana.transaction.Transaction;
import org.vexor.solana.transaction.TransactionSigner;

/// The genesis balances of a localnet, and its faucet. Thread-safe.
final class Treasury {
  private static final long LAMPORTS_PER_SOL = 1_000_000_000L;

  /// The balance of each validator and transfer account, enough for years of fees.
  private static final long INITIAL_LAMPORTS = 1_000_000 * LAMPORTS_PER_SOL;

  /// The faucet's balance, as in solana-test-validator.
  private static final long FAUCET_LAMPORTS = 500_000_000 * LAMPORTS_PER_SOL;

  /// Gives the faucet's key its own random stream.
  private static final long FAUCET_SEED_SALT = 0x67697665;

  private final TransactionSigner faucet;
  private final SplittableRandom references = new SplittableRandom();
  private final Bank genesis;

  Treasury(Cluster cluster, long seed) {
    faucet = TransactionSigner.of(Cluster.keypair(new SplittableRandom(seed ^ FAUCET_SEED_SALT)));
    Map<Pubkey, Account> accounts = new HashMap<>();
    cluster
        .members()
        .forEach(
            member ->
                accounts.put(member.identity().publicKey(), Account.wallet(INITIAL_LAMPORTS)));
    cluster
        .payers()
        .forEach(payer -> accounts.put(payer.pubkey(), Account.wallet(INITIAL_LAMPORTS)));
    accounts.put(faucet.pubkey(), Account.wallet(FAUCET_LAMPORTS));
    genesis = Bank.genesis(accounts);
  }

  /// Returns the genesis bank.
  Bank genesis() {
    return genesis;
  }

  /// Returns an airdrop transaction. A random reference account makes repeated requests distinct.
  Transaction airdrop(Pubkey to, long lamports, Hash recentBlockhash) {
    Pubkey reference = reference();
    return Transaction.sign(
        new MessageBuilder(faucet.pubkey())
            .add(SystemProgram.transfer(faucet.pubkey(), to, lamports, reference))
            .buildLegacy(recentBlockhash),
        List.of(faucet));
  }

  private synchronized Pubkey reference() {
    byte[] bytes = new byte[Pubkey.LENGTH];
    references.nextBytes(bytes);
    return Pubkey.of(bytes);
  }
}
