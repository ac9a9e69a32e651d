package org.vexor.tpu.send;

import org.vexor.solana.Signature;

/// Receives the delivery events of accepted transactions, on event loops and on submitting threads.
/// It is called concurrently for different transactions, and must not block.
public interface SendListener {
  /// Ignores all events.
  SendListener NONE = new SendListener() {};

  /// The transaction was queued for this target.
  default void queued(Signature signature, TpuTarget target) {}

  /// The transaction was written to a QUIC stream.
  ///
  /// @param queueTimeNs the time since it was queued
  default void sent(Signature signature, TpuTarget target, long queueTimeNs) {}

  /// The target's QUIC stack acknowledged the whole transaction. The leader may still drop it.
  ///
  /// @param latencyNs the time since the transaction was sent. Acknowledgements are reported in
  ///   send order, so this includes any wait for the retransmission of an earlier stream.
  default void acknowledged(Signature signature, TpuTarget target, long latencyNs) {}

  /// The attempt failed.
  ///
  /// @param detail for display, such as the leader's close reason; may be empty
  default void lost(Signature signature, TpuTarget target, LossReason reason, String detail) {}

  /// The sender has stopped sending the transaction. This is the last call for the signature;
  /// attempts still in flight are not reported.
  default void ended(Signature signature, StopReason stopReason) {}
}
