package org.vexor.masque.proxy.outbound;

import io.netty.buffer.ByteBuf;
import org.vexor.packet.Endpoint;

/// An unconnected UDP port that the proxy binds for a client (bound UDP), and that can exchange
/// datagrams with any peer. Confined to the event loop that opened it.
public interface PublicPort extends AutoCloseable {
  /// The bound address.
  Endpoint local();

  /// Queues a datagram for the next flush. If it cannot be queued, it is dropped and counted.
  ///
  /// @param payload the payload, which the caller must release
  void send(ByteBuf payload, Endpoint destination);

  /// Sends the queued datagrams; call it once per batch.
  void flush();

  @Override
  void close();

  /// Receives datagrams, on the event loop that opened the port.
  interface Listener {
    /// Called with a received datagram.
    ///
    /// @param packet the datagram's source address as a [org.vexor.masque.bind.PeerHeader],
    ///   followed by its payload; valid only during the call
    void received(ByteBuf packet);

    /// Called after each batch of datagrams, so that the listener can flush its output.
    void batchRead();
  }
}
