package org.vexor.gossip.message;

import org.vexor.gossip.signature.GossipSigner;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.crypto.SignedMessage;

/// A challenge that verifies a peer's address. The signature covers the token.
public record Ping(Pubkey from, Hash token, Signature signature) implements GossipMessage {
  /// Serialized size of a ping or a pong.
  public static final int MESSAGE_BYTES = 4 + Pubkey.LENGTH + Hash.LENGTH + Signature.LENGTH;

  /// Creates a signed ping.
  public static Ping sign(GossipSigner signer, Hash token) {
    return new Ping(signer.publicKey(), token, signer.sign(token.bytes()));
  }

  /// Returns the message, signature and public key to verify.
  public SignedMessage signed() {
    return SignedMessage.of(token.bytes(), signature, from);
  }
}
