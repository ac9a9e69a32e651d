package org.vexor.netty;

import io.netty.channel.IoHandle;

/// A channel's receiver of [PacketIoEvent]s from its [PacketIoHandler].
interface PacketHandle extends IoHandle {
  @Override
  void close();
}
