/// [org.vexor.gossip.signature.GossipSigner] abstracts signing, so that simulations of thousands of
/// nodes can use something cheaper than Ed25519. Its counterpart is
/// [org.vexor.solana.crypto.SignatureVerifier]. Signers are thread-safe.
@NullMarked
package org.vexor.gossip.signature;

import org.jspecify.annotations.NullMarked;
