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

  /// `parent` has become a valid parent for the first block of a leader window.
  ///
  /// @param slot the first slot of the window
  record ParentReady(long slot, BlockRef parent) implements PoolEvent {}

  /// Enough stake has voted for `block`, which this node did not vote for, so this node may cast a
  /// notarize-fallback vote for it.
  record SafeToNotarize(BlockRef block) implements PoolEvent {}

  /// Enough stake has voted to skip the slot, or for blocks other than the one with the most votes,
  /// so this node may cast a skip-fallback vote.
  record SafeToSkip(long slot) implements PoolEvent {}

  /// A vote from `sender` has an invalid signature.
  record Forged(Pubkey sender, Vote vote) implements PoolEvent {}
}
