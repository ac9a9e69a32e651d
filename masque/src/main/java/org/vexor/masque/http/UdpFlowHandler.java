package org.vexor.masque.http;

import io.netty.buffer.ByteBuf;

/// Receives the events of a [UdpFlow], on the stream's event loop.
public interface UdpFlowHandler {
  /// Called with a UDP payload that has the flow's default context ID. The buffer may be empty, and
  /// is valid only during the call.
  void payload(ByteBuf payload);

  /// Called with a payload whose context ID is not the flow's default (RFC 9298 §4). The buffer is
  /// valid only during the call.
  ///
  /// @return false if the context ID is unknown, in which case the payload is counted as dropped
  default boolean payload(long contextId, ByteBuf payload) {
    return false;
  }

  /// Returns whether capsules of this type are passed to [#capsule]. It is not called for DATAGRAM
  /// capsules, which the flow handles itself.
  default boolean wantsCapsule(long type) {
    return false;
  }

  /// Called with a capsule if [#wantsCapsule] returned true for its type.
  ///
  /// @param value the capsule's value, valid only during the call
  /// @return false if the capsule is malformed, which aborts the tunnel
  default boolean capsule(long type, ByteBuf value) {
    return true;
  }

  /// Called after each batch of payloads, so that the handler can flush its output.
  default void payloadsRead() {}

  /// Called when the stream becomes writable again after a [FlowDrop#SEND_QUEUE_FULL] drop. Rely on
  /// it only while payloads are sent as capsules, because nothing signals free space in the QUIC
  /// datagram queue.
  default void writable() {}

  /// Called when a payload that was reported as queued is dropped, because it has waited too long.
  default void expired() {}

  /// Called when [UdpFlow#maxPayloadBytes] has changed.
  default void maxPayloadChanged() {}

  /// Called once when the tunnel has ended. No other calls follow.
  void ended(FlowEnd end);
}
