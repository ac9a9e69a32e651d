package org.vexor.masque.link;

import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollDatagramChannel;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.DatagramChannel;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.unix.IntegerUnixChannelOption;
import io.netty.util.concurrent.DefaultThreadFactory;
import org.vexor.linux.Errno;
import org.vexor.linux.socket.AddressFamily;
import org.vexor.linux.socket.SocketOption;
import org.vexor.linux.socket.UdpSocket;
import org.vexor.netty.EventLoops;

/// Creates sockets with a firewall mark (SO_MARK). Policy routing uses the mark to keep the
/// connection to the proxy out of the tunnel that this connection carries. An instance owns one
/// event loop. Requires Linux and CAP_NET_ADMIN. Thread-safe.
public final class MarkedSockets implements AutoCloseable {
  private static final ChannelOption<Integer> SO_MARK =
      new IntegerUnixChannelOption(
          "SO_MARK", SocketOption.SO_MARK.level(), SocketOption.SO_MARK.number());

  private final int mark;
  private final EventLoopGroup loops;

  /// Starts the event loop for sockets that carry `mark`.
  ///
  /// @throws IllegalStateException if Netty's epoll transport is unavailable, or SO_MARK cannot be
  ///   set
  public MarkedSockets(int mark) {
    if (!Epoll.isAvailable()) {
      throw new IllegalStateException(
          "Netty's epoll transport is not available: " + Epoll.unavailabilityCause().getMessage());
    }
    try (UdpSocket probe = UdpSocket.open(AddressFamily.INET)) {
      int result = probe.trySet(SocketOption.SO_MARK, mark);
      if (result < 0) {
        throw new IllegalStateException(
            "cannot set SO_MARK on the tunnel's sockets: "
                + Errno.name(-result)
                + "; run as root or with CAP_NET_ADMIN");
      }
    }
    this.mark = mark;
    loops =
        new MultiThreadIoEventLoopGroup(
            1, new DefaultThreadFactory("masque-marked", true), EpollIoHandler.newFactory());
  }

  /// Returns the firewall mark that is set on each socket.
  public int mark() {
    return mark;
  }

  /// An event loop for the channels that look up the proxy.
  public EventLoop loop() {
    return loops.next();
  }

  public SocketChannel newTcpChannel() {
    return setMark(new EpollSocketChannel());
  }

  public DatagramChannel newUdpChannel() {
    return setMark(new EpollDatagramChannel());
  }

  private <C extends Channel> C setMark(C channel) {
    boolean _ = channel.config().setOption(SO_MARK, mark);
    return channel;
  }

  @Override
  public void close() {
    EventLoops.shutDown(1_000, loops);
  }
}
