package org.vexor.tpu.leader;

import java.net.InetSocketAddress;
import java.util.Optional;
import org.vexor.solana.Pubkey;

/// The addresses at which a leader accepts transactions and votes.
///
/// @param tpu for transactions over QUIC
/// @param vote for votes over UDP
/// @param voteQuic for votes over QUIC
public record LeaderContact(
    Pubkey identity,
    Optional<InetSocketAddress> tpu,
    Optional<InetSocketAddress> vote,
    Optional<InetSocketAddress> voteQuic) {
  /// Returns whether at least one of the three addresses is present.
  public boolean isReachable() {
    return tpu.isPresent() || vote.isPresent() || voteQuic.isPresent();
  }
}
