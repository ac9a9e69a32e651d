package org.vexor.gossip.message;

import java.nio.charset.StandardCharsets;
import java.util.List;
import org.vexor.gossip.signature.GossipSigner;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.codec.WireWriter;
import org.vexor.solana.crypto.SignatureVerifier;
import org.vexor.solana.crypto.SignedMessage;

/// The signed payload of a prune message.
///
/// @param owner the sender
/// @param origins the origins whose values `destination` should stop pushing to the sender
/// @param destination the receiver
/// @param wallclockMs creation time by the sender's clock
public record PruneData(
    Pubkey owner, List<Pubkey> origins, Signature signature, Pubkey destination, long wallclockMs) {
  /// Maximum number of origins per message.
  public static final int MAXIMUM_ORIGINS = 32;

  /// Domain separator of the newer signature format, so that no other signed bytes can pass for a
  /// prune.
  private static final byte[] PREFIX =
      "\u00ffSOLANA_PRUNE_DATA".getBytes(StandardCharsets.ISO_8859_1);

  public PruneData {
    origins = List.copyOf(origins);
  }

  /// Creates a prune payload whose signature does not cover the domain separator prefix, as
  /// validators currently send it.
  public static PruneData sign(
      GossipSigner signer, List<Pubkey> origins, Pubkey destination, long wallclockMs) {
    byte[] message = signedBytes(signer.publicKey(), origins, destination, wallclockMs, false);
    return new PruneData(
        signer.publicKey(), origins, signer.sign(message), destination, wallclockMs);
  }

  /// Returns whether the owner's signature is valid in either format: with or without the domain
  /// separator prefix.
  public boolean isSigned(SignatureVerifier verifier) {
    return isSigned(verifier, false) || isSigned(verifier, true);
  }

  private boolean isSigned(SignatureVerifier verifier, boolean prefixed) {
    byte[] message = signedBytes(owner, origins, destination, wallclockMs, prefixed);
    return verifier.verify(SignedMessage.of(message, signature, owner));
  }

  /// Returns the bytes that the signature covers, starting with [#PREFIX] if `prefixed` is true.
  static byte[] signedBytes(
      Pubkey owner, List<Pubkey> origins, Pubkey destination, long wallclockMs, boolean prefixed) {
    var out = new WireWriter(new byte[128 + Pubkey.LENGTH * origins.size()]);
    if (prefixed) {
      out.vecLength(PREFIX.length).bytes(PREFIX);
    }
    out.bytes(owner.bytes()).vecLength(origins.size());
    origins.forEach(origin -> out.bytes(origin.bytes()));
    return out.bytes(destination.bytes()).u64(wallclockMs).toByteArray();
  }
}
