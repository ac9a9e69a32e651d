package org.vexor.tpu.vote;

/// Publishes votes in gossip. It is called on the thread of the [VoteSender], and must not block.
@FunctionalInterface
public interface VoteGossip {
  /// Publishes a vote transaction as a CRDS vote.
  ///
  /// @param slot the last slot of its tower
  /// @return false if it could not be published
  boolean publish(byte[] transaction, long slot);
}
