package org.vexor.masque.link;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import org.apiguardian.api.API;

/// The Netty transport for TCP connections.
///
/// @param loops the event loops, which the caller owns and must shut down
/// @param channels creates socket channels that are compatible with `loops`
@API(status = API.Status.STABLE)
public record TcpTransport(EventLoopGroup loops, ChannelFactory<? extends Channel> channels) {
  /// Returns the NIO transport.
  ///
  /// @param loops event loops that use [io.netty.channel.nio.NioIoHandler]
  public static TcpTransport nio(EventLoopGroup loops) {
    return new TcpTransport(loops, NioSocketChannel::new);
  }
}
