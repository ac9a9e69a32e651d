package org.vexor.masque.channel;

import io.netty.channel.ChannelFactory;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoEventLoop;
import io.netty.channel.epoll.EpollIoHandle;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;

/// Creates the TCP channels that fit a group of event loops: epoll or NIO.
public final class TcpChannels {
  private TcpChannels() {}

  /// Returns whether `loops` serve Netty's epoll channels.
  public static boolean isEpoll(EventLoopGroup loops) {
    return loops.iterator().next() instanceof IoEventLoop loop
        && loop.isCompatible(EpollIoHandle.class);
  }

  public static ChannelFactory<SocketChannel> clients(EventLoopGroup loops) {
    return isEpoll(loops) ? EpollSocketChannel::new : NioSocketChannel::new;
  }
}
