package org.vexor.votor.transport;

import org.vexor.solana.Pubkey;

/// Receives datagrams from peers. Called concurrently on event loops, so it must be thread-safe and
/// must not block.
@FunctionalInterface
public interface DatagramReceiver {
  /// Handles a datagram.
  ///
  /// @param sender the peer's authenticated identity
  /// @param datagram the payload, which the receiver may keep or modify
  void received(Pubkey sender, byte[] datagram);
}
