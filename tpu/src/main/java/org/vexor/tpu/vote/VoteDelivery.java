package org.vexor.tpu.vote;

import java.net.InetSocketAddress;
import org.vexor.solana.Pubkey;

/// The transmission of a vote to one leader over one transport.
///
/// @param leader its identity
/// @param slot for which that leader was selected
/// @param taken false if the send queue was full
public record VoteDelivery(
    Pubkey leader, long slot, Way way, InetSocketAddress address, boolean taken) {
  /// The transport.
  public enum Way {
    /// A datagram to `tpu_vote`.
    UDP,
    /// A stream to `tpu_vote_quic`.
    QUIC
  }
}
