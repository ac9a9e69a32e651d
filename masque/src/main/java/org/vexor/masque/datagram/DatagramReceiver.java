package org.vexor.masque.datagram;

import io.netty.buffer.ByteBuf;
import org.apiguardian.api.API;

/// Receives the HTTP Datagrams of one request, on the connection's event loop.
@API(status = API.Status.STABLE)
public interface DatagramReceiver {
  /// Called with an HTTP Datagram's payload, which is everything after the quarter stream ID. The
  /// buffer may be empty, and is valid only during the call.
  void datagram(ByteBuf httpDatagram);

  /// Called after each batch of datagrams, so that the receiver can flush its output.
  default void datagramsRead() {}
}
