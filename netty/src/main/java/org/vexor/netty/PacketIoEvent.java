package org.vexor.netty;

import io.netty.channel.IoEvent;

/// The events that the loop dispatches to a channel.
enum PacketIoEvent implements IoEvent {
  /// The engine has finished delivering datagrams; fire `channelReadComplete`.
  READ_COMPLETE,
  /// Flush the datagrams committed to the port.
  FLUSH,
  /// Retry the writes that found the port full.
  WRITABLE
}
