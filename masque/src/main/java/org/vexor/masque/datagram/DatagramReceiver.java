package org.vexor.masque.datagram;

import io.netty.buffer.ByteBuf;

/// Receives the HTTP Datagrams of one request, on the connection's event loop.
public interface DatagramReceiver {
  /// Called with the bytes after the quarter stream ID. They may be empty, and are valid only
  /// during the call.
  void datagram(ByteBuf httpDatagram);

  /// Called after a batch of datagrams; the time to flush.
  default void datagramsRead() {}
}
