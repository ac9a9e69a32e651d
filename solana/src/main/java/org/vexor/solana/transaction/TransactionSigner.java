package org.vexor.solana.transaction;

import org.apiguardian.api.API;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.crypto.Ed25519Signer;
import org.vexor.solana.crypto.Keypair;

/// Signs for one account, with a local or remote key.
@API(status = API.Status.STABLE)
public interface TransactionSigner {
  /// The account it signs for.
  Pubkey pubkey();

  /// The Ed25519 signature over `message`.
  Signature sign(byte[] message);

  /// A signer for a keypair. Thread-safe.
  static TransactionSigner of(Keypair keypair) {
    return of(new Ed25519Signer(keypair));
  }

  /// Adapts an Ed25519 signer. Thread-safe.
  static TransactionSigner of(Ed25519Signer signer) {
    return new TransactionSigner() {
      @Override
      public Pubkey pubkey() {
        return signer.publicKey();
      }

      @Override
      public Signature sign(byte[] message) {
        return signer.sign(message);
      }
    };
  }
}
