package org.vexor.masque.proxy.outbound;

import io.netty.buffer.ByteBuf;

/// A UDP socket connected to one target. Confined to the event loop that opened it.
public interface TargetSocket extends AutoCloseable {
  /// Queues a datagram for the next flush. If it cannot be queued, it is dropped and counted.
  ///
  /// @param payload the payload, which the caller must release
  void send(ByteBuf payload);

  /// Sends the queued datagrams; call it once per batch.
  void flush();

  @Override
  void close();
}
