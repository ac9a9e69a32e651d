package org.vexor.tpu.leader;

import java.net.InetSocketAddress;
import java.util.Optional;
import org.vexor.solana.Pubkey;

/// The addresses at which a leader accepts transactions and votes.
///
/// @param identity the leader's public key
/// @param tpu the address for transactions over QUIC
/// @param vote the address for votes over UDP
/// @param voteQuic the address for votes over QUIC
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
