package org.vexor.masque.proxy.outbound;

import io.netty.buffer.ByteBuf;

/// Receives the events of a [TargetSocket], on the event loop that opened it.
public interface TargetListener {
  /// Called with a datagram, which is valid only during the call.
  void received(ByteBuf payload);

  /// Called after a batch; the time to flush.
  void batchRead();

  /// Called with the error of an earlier datagram.
  ///
  /// @param errno ECONNREFUSED if the target's port is closed
  void failed(int errno);
}
