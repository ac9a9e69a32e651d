package org.vexor.masque.http;

import io.netty.buffer.ByteBuf;

/// Receives the events of a [UdpFlow], on the stream's event loop.
public interface UdpFlowHandler {
  /// Called with a UDP payload. It may be empty, and is valid only during the call.
  void payload(ByteBuf payload);

  /// Called with a payload of another context (RFC 9298 §4), valid only during the call.
  ///
  /// @return false if the context is unknown
  default boolean payload(long context, ByteBuf payload) {
    return false;
  }

  /// Whether to deliver capsules of this type. Not asked about DATAGRAM capsules.
  default boolean wantsCapsule(long type) {
    return false;
  }

  /// Called with a wanted capsule.
  ///
  /// @param value valid only during the call
  /// @return false if it is malformed, which aborts the tunnel
  default boolean capsule(long type, ByteBuf value) {
    return true;
  }

  /// Called after a batch of payloads; the time to flush.
  default void payloadsRead() {}

  /// Sending can resume after a [FlowDrop#SEND_QUEUE_FULL]. Only called when capsules are used.
  default void writable() {}

  /// [UdpFlow#maxPayloadBytes] has changed.
  default void maxPayloadChanged() {}

  /// The tunnel has ended. Called once, and last.
  void ended(FlowEnd end);
}
