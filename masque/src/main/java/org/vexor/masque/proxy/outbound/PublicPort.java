package org.vexor.masque.proxy.outbound;

import io.netty.buffer.ByteBuf;
import org.vexor.packet.Endpoint;

/// An unconnected UDP port of the proxy, for bound UDP. Confined to the event loop that opened it.
public interface PublicPort extends AutoCloseable {
  /// The bound address.
  Endpoint local();

  /// Queues a datagram for the next flush, or drops and counts it.
  ///
  /// @param payload released by the caller
  void send(ByteBuf payload, Endpoint to);

  /// Sends the queued datagrams; call it once per batch.
  void flush();

  @Override
  void close();

  /// Receives datagrams, on the event loop that opened the port.
  interface Listener {
    /// Called with a datagram.
    ///
    /// @param headed its source as a [org.vexor.masque.bind.PeerHeader], then the payload; valid
    ///   only during the call
    void received(ByteBuf headed);

    /// Called after a batch; the time to flush.
    void batchRead();
  }
}
