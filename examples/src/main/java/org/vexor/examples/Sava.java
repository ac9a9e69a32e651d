package org.vexor.examples;

import java.util.List;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.transaction.Instruction;
import org.vexor.solana.transaction.Transaction;
import org.vexor.solana.transaction.TransactionSigner;
import software.sava.core.accounts.PublicKey;
import software.sava.core.accounts.Signer;
import software.sava.core.accounts.meta.AccountMeta;
import software.sava.core.tx.TransactionSkeleton;

/// Converts keys, instructions and transactions between Vexor and sava. Copy it into your project.
public final class Sava {
  private Sava() {}

  public static PublicKey key(Pubkey key) {
    return PublicKey.createPubKey(key.bytes());
  }

  public static Pubkey key(PublicKey key) {
    return Pubkey.of(key.toByteArray());
  }

  public static Signer signer(Keypair keypair) {
    return Signer.createFromKeyPair(key(keypair.publicKey()), keypair.privateKey());
  }

  public static TransactionSigner signer(Signer signer) {
    return new TransactionSigner() {
      @Override
      public Pubkey pubkey() {
        return key(signer.publicKey());
      }

      @Override
      public Signature sign(byte[] message) {
        // sava's signer is not thread-safe.
        return Signature.of(signer.createDedicatedSigner().sign(message));
      }
    };
  }

  public static software.sava.core.tx.Instruction instruction(Instruction instruction) {
    List<AccountMeta> accounts =
        instruction.accounts().stream()
            .map(each -> AccountMeta.createMeta(key(each.pubkey()), each.writable(), each.signer()))
            .toList();
    return software.sava.core.tx.Instruction.createInstruction(
        key(instruction.program()), accounts, instruction.data().bytes());
  }

  public static TransactionSkeleton transaction(Transaction transaction) {
    return TransactionSkeleton.deserializeSkeleton(transaction.toByteArray());
  }
}
