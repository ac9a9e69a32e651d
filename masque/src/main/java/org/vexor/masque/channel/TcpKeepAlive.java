package org.vexor.masque.channel;

import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelOption;
import io.netty.channel.epoll.EpollSocketChannelConfig;
import io.netty.channel.socket.nio.NioChannelOption;
import jdk.net.ExtendedSocketOptions;

/// Enables TCP keepalive on an epoll or NIO channel. Call it on the channel's event loop.
public final class TcpKeepAlive {
  private TcpKeepAlive() {}

  /// Detects a dead host, an expired NAT mapping or a lost reset within two minutes.
  public static void enable(Channel channel) {
    enable(channel, 60, 15, 4);
  }

  static void enable(Channel channel, int idleSeconds, int intervalSeconds, int probes) {
    if (!channel.isOpen()) {
      return;
    }
    ChannelConfig config = channel.config();
    if (config instanceof EpollSocketChannelConfig epoll) {
      epoll.setTcpKeepIdle(idleSeconds).setTcpKeepIntvl(intervalSeconds).setTcpKeepCnt(probes);
    } else {
      config.setOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPIDLE), idleSeconds);
      config.setOption(
          NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPINTERVAL), intervalSeconds);
      config.setOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPCOUNT), probes);
    }
    config.setOption(ChannelOption.SO_KEEPALIVE, true);
  }
}
