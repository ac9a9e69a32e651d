package org.vexor.tpu.vote;

import java.util.Optional;
import org.vexor.tpu.leader.PlannedLeader;

/// The transports over which votes are sent.
///
/// @param datagrams sends over UDP to the upcoming leaders, which is Agave's default
///   (core/src/voting_service.rs)
/// @param streams sends over QUIC to the upcoming leaders, which accept QUIC votes only from staked
///   clients
/// @param gossip publishes to the whole cluster
public record VoteTransports(
    Optional<VoteDatagrams> datagrams, Optional<VoteStreams> streams, Optional<VoteGossip> gossip) {
  /// Validates the transports.
  ///
  /// @throws IllegalArgumentException if there is no transport
  public VoteTransports {
    if (datagrams.isEmpty() && streams.isEmpty() && gossip.isEmpty()) {
      throw new IllegalArgumentException("enable at least one vote transport: UDP, QUIC or gossip");
    }
  }

  /// Returns transports that send only over UDP.
  public static VoteTransports udp(VoteDatagrams datagrams) {
    return new VoteTransports(Optional.of(datagrams), Optional.empty(), Optional.empty());
  }

  public VoteTransports withGossip(VoteGossip gossipPublisher) {
    return new VoteTransports(datagrams, streams, Optional.of(gossipPublisher));
  }

  /// Returns whether the leader has a vote address for at least one enabled transport, UDP or QUIC.
  boolean canReach(PlannedLeader leader) {
    return (datagrams.isPresent() && leader.contact().vote().isPresent())
        || (streams.isPresent() && leader.contact().voteQuic().isPresent());
  }
}
