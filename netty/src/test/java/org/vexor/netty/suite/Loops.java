package org.vexor.netty.suite;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.ChannelFuture;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.SocketAddress;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.vexor.netty.PacketDatagramChannel;
import org.vexor.netty.PacketIoHandler;
import org.vexor.packet.PacketEngine;

/// The event loops of one host, on which Netty's test suite runs its servers or clients.
final class Loops implements AutoCloseable {
  private final EventLoopGroup group;
  private final UnaryOperator<SocketAddress> toHostAddress;

  /// Creates two loops, so that the server and the client can run on different ones.
  Loops(Supplier<PacketEngine> engines) {
    this(2, new DefaultThreadFactory("packets", true), engines, UnaryOperator.identity());
  }

  /// Creates `count` loops.
  ///
  /// @param toHostAddress maps the address that a test asks to bind to an address of this host
  Loops(
      int count,
      ThreadFactory threads,
      Supplier<PacketEngine> engines,
      UnaryOperator<SocketAddress> toHostAddress) {
    group = new MultiThreadIoEventLoopGroup(count, threads, PacketIoHandler.newFactory(engines));
    this.toHostAddress = toHostAddress;
  }

  Bootstrap bootstrap() {
    return new HostBootstrap().group(group).channel(PacketDatagramChannel.class);
  }

  @Override
  public void close() {
    group.shutdownGracefully(0, 5, TimeUnit.SECONDS).syncUninterruptibly();
  }

  private final class HostBootstrap extends Bootstrap {
    @Override
    public ChannelFuture bind(SocketAddress address) {
      return super.bind(toHostAddress.apply(address));
    }
  }
}
