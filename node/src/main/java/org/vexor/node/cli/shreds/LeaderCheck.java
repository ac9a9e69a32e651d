package org.vexor.node.cli.shreds;

import java.util.HashMap;
import java.util.Map;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;

/// Verifies the leader's signatures of Merkle roots, and caches the results. Not thread-safe.
public final class LeaderCheck {
  /// Verifies one Ed25519 signature.
  @FunctionalInterface
  public interface Verifier {
    /// Whether `key` has signed the 32 bytes of `root`.
    boolean verify(Pubkey key, Hash root, Signature signature);
  }

  private record SignedRoot(Hash root, Signature signature) {}

  private final Pubkey leader;
  private final Verifier verifier;
  private final Map<SignedRoot, Boolean> cachedResults = new HashMap<>();

  public LeaderCheck(Pubkey leader, Verifier verifier) {
    this.leader = leader;
    this.verifier = verifier;
  }

  Pubkey leader() {
    return leader;
  }

  boolean isSignedByLeader(Hash root, Signature signature) {
    return cachedResults.computeIfAbsent(
        new SignedRoot(root, signature), signedRoot -> verifier.verify(leader, root, signature));
  }
}
