package org.vexor.tpu.vote;

/// Publishes votes in gossip. It is called on the thread of the [VoteSender], and must not block.
@FunctionalInterface
public interface VoteGossip {
  /// Publishes a vote transaction as a gossip (CRDS) vote value.
  ///
  /// @param slot the slot voted for
  /// @return false if the vote could not be published
  boolean publish(byte[] transaction, long slot);
}
