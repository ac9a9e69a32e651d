package org.vexor.tpu.vote;

import java.util.Optional;
import org.vexor.tpu.leader.PlannedLeader;

/// The transports for votes.
///
/// @param datagrams UDP to the next leaders, Agave's default (core/src/voting_service.rs)
/// @param streams QUIC to the next leaders, who accept it only from staked clients
/// @param gossip to the whole cluster
public record VoteWays(
    Optional<VoteDatagrams> datagrams, Optional<VoteStreams> streams, Optional<VoteGossip> gossip) {
  /// @throws IllegalArgumentException if there is no transport
  public VoteWays {
    if (datagrams.isEmpty() && streams.isEmpty() && gossip.isEmpty()) {
      throw new IllegalArgumentException("enable at least one vote transport: UDP, QUIC or gossip");
    }
  }

  /// UDP only.
  public static VoteWays udp(VoteDatagrams datagrams) {
    return new VoteWays(Optional.of(datagrams), Optional.empty(), Optional.empty());
  }

  public VoteWays withStreams(VoteStreams quic) {
    return new VoteWays(datagrams, Optional.of(quic), gossip);
  }

  public VoteWays withGossip(VoteGossip by) {
    return new VoteWays(datagrams, streams, Optional.of(by));
  }

  /// Whether a transport has an address of this leader.
  boolean canReach(PlannedLeader leader) {
    return (datagrams.isPresent() && leader.contact().vote().isPresent())
        || (streams.isPresent() && leader.contact().voteQuic().isPresent());
  }
}
