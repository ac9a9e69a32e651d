package org.vexor.netty;

import io.netty.channel.IoHandle;

/// The `IoHandle` through which a channel receives [PacketIoEvent]s from its [PacketIoHandler].
interface PacketHandle extends IoHandle {
  /// Closes the channel. Unlike the inherited method, it throws no checked exception.
  @Override
  void close();
}
