package org.vexor.node.cli.shreds;

import java.util.Map;
import org.vexor.base.BoundedMaps;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.crypto.Ed25519Verifier;

/// Verifies the leader's signatures of Merkle roots, and caches the results. Not thread-safe.
public final class LeaderCheck {
  /// The FEC sets of about a thousand mainnet blocks.
  private static final int CACHED_ROOTS = 1 << 15;

  private record SignedRoot(Hash root, Signature signature) {}

  private final Pubkey leader;
  private final Ed25519Verifier verifier = new Ed25519Verifier();
  private final Map<SignedRoot, Boolean> cachedResults = BoundedMaps.lru(CACHED_ROOTS);

  public LeaderCheck(Pubkey leader) {
    this.leader = leader;
  }

  Pubkey leader() {
    return leader;
  }

  boolean isSignedByLeader(Hash root, Signature signature) {
    return cachedResults.computeIfAbsent(
        new SignedRoot(root, signature),
        signedRoot -> verifier.verify(root.bytes(), signature, leader));
  }
}
