package org.vexor.masque.link;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioSocketChannel;

/// The Netty transport for TCP connections. The caller owns the event loops.
///
/// @param channels creates socket channels for those loops
public record TcpTransport(EventLoopGroup loops, ChannelFactory<? extends Channel> channels) {
  /// The NIO transport.
  ///
  /// @param loops [io.netty.channel.nio.NioIoHandler] event loops
  public static TcpTransport nio(EventLoopGroup loops) {
    return new TcpTransport(loops, NioSocketChannel::new);
  }
}
