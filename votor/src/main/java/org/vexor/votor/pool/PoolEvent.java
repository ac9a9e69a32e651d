package org.vexor.votor.pool;

import org.vexor.solana.Pubkey;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.solana.certificate.Certificate;
import org.vexor.solana.certificate.Vote;

/// An event derived from the votes and certificates in the pool.
public sealed interface PoolEvent {
  /// A new certificate. It should be broadcast, since peers may not have seen the same votes.
  record Certified(Certificate certificate) implements PoolEvent {}

  /// A block is finalized, and with it its ancestors.
  record Finalized(org.vexor.solana.certificate.Finality finality) implements PoolEvent {}

  /// A leader window may be built on `parent`.
  ///
  /// @param slot the first slot of the window
  record ParentReady(long slot, BlockRef parent) implements PoolEvent {}

  /// Enough stake voted for a block that this node did not, so a notarize-fallback vote is safe.
  record SafeToNotarize(BlockRef block) implements PoolEvent {}

  /// Enough stake did not vote for the leading block, so a skip-fallback vote is safe.
  record SafeToSkip(long slot) implements PoolEvent {}

  /// A vote from `sender` has an invalid signature.
  record Forged(Pubkey sender, Vote vote) implements PoolEvent {}
}
