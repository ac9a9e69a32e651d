package org.vexor.tpu.send;

import java.net.InetSocketAddress;
import org.apiguardian.api.API;
import org.vexor.solana.Pubkey;

/// The TPU QUIC endpoint of a leader.
///
/// @param identity the leader's public key
/// @param address its resolved `tpu_quic` address from gossip, or `tpu_vote_quic` for votes
@API(status = API.Status.STABLE)
public record TpuTarget(Pubkey identity, InetSocketAddress address) {
  public TpuTarget {
    if (address.isUnresolved()) {
      throw new IllegalArgumentException(
          "host name " + address.getHostString() + " is not resolved");
    }
  }

  @Override
  public String toString() {
    return identity + "@" + address.getAddress().getHostAddress() + ":" + address.getPort();
  }
}
