package org.vexor.netty;

import io.netty.channel.IoEvent;

/// The events that an event loop dispatches to a channel.
enum PacketIoEvent implements IoEvent {
  /// The engine has finished delivering datagrams, so the channel should fire
  /// `channelReadComplete`.
  READ_COMPLETE,
  /// The channel should send the datagrams that are queued on its port.
  FLUSH,
  /// The channel should retry the writes that failed because its port's send queue was full.
  WRITABLE
}
