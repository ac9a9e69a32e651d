package org.vexor.masque.proxy.outbound;

import io.netty.buffer.ByteBuf;

/// Receives the events of a [TargetSocket], on the event loop that opened it.
public interface TargetListener {
  /// Called with a datagram, which is valid only during the call.
  void received(ByteBuf payload);

  /// Called after each batch of datagrams, so that the listener can flush its output.
  void batchRead();

  /// Called when the socket reports an error for a datagram that was sent earlier.
  ///
  /// @param errno the Linux error number, such as ECONNREFUSED if the target's port is closed
  void failed(int errno);
}
