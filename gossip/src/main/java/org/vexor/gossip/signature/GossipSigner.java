package org.vexor.gossip.signature;

import org.apiguardian.api.API;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.crypto.Ed25519Signer;
import org.vexor.solana.crypto.Keypair;

/// Signs messages with a node's identity.
@API(status = API.Status.STABLE)
public interface GossipSigner {
  /// Returns the node's identity.
  Pubkey publicKey();

  /// Returns the signature of `message`.
  Signature sign(byte[] message);

  /// Returns a thread-safe Ed25519 signer for `keypair`.
  static GossipSigner of(Keypair keypair) {
    var signer = new Ed25519Signer(keypair);
    return new GossipSigner() {
      @Override
      public Pubkey publicKey() {
        return signer.publicKey();
      }

      @Override
      public Signature sign(byte[] message) {
        return signer.sign(message);
      }
    };
  }
}
