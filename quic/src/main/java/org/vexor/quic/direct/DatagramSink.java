package org.vexor.quic.direct;

import io.netty.buffer.ByteBuf;

/// Receives the datagrams (RFC 9221) of one connection, on its event loop.
@FunctionalInterface
public interface DatagramSink {
  /// Called for each datagram.
  ///
  /// @param payload valid only during the call; the sink must not retain or release it
  void datagram(ByteBuf payload);

  /// Called at the end of a batch of datagrams.
  default void datagramsRead() {}
}
