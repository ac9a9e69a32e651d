package org.vexor.examples;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.DatagramPacket;
import org.vexor.netty.PacketDatagramChannel;
import org.vexor.netty.PacketIoHandler;
import org.vexor.packet.Endpoint;
import org.vexor.packet.select.Selection;

/// A Netty UDP echo server on AF_XDP or io_uring.
public final class NettyEcho {
  @ChannelHandler.Sharable
  private static final class EchoHandler extends SimpleChannelInboundHandler<DatagramPacket> {
    @Override
    protected void channelRead0(ChannelHandlerContext context, DatagramPacket packet) {
      var _ = context.writeAndFlush(new DatagramPacket(packet.content().retain(), packet.sender()));
    }
  }

  public static void main(String[] arguments) throws InterruptedException {
    if (arguments.length != 1) {
      System.err.println("usage: NettyEcho ADDRESS:PORT");
      System.exit(2);
    }
    Endpoint local = Endpoint.parse(arguments[0]);
    var group =
        new MultiThreadIoEventLoopGroup(1, PacketIoHandler.newFactory(Selection.automatic(local)));
    var bootstrap =
        new Bootstrap()
            .group(group)
            .channel(PacketDatagramChannel.class)
            .handler(new EchoHandler());
    var channel = bootstrap.bind(local.toSocketAddress()).sync().channel();
    System.out.println("echo on " + channel.localAddress());
    channel.closeFuture().sync();
  }
}
