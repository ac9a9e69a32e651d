package org.vexor.netty;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.DatagramPacket;
import io.netty.channel.socket.nio.NioDatagramChannel;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.vexor.base.host.Ipv6Support;
import org.vexor.packet.Endpoint;
import org.vexor.packet.select.BackendPreference;
import org.vexor.packet.select.Selection;

/// Runs one echo server on NIO and on this transport. It binds only a port number, and the clients
/// are JDK sockets.
final class NioParityTest {
  @Test
  void nioEchoesEverySizeInBothFamilies() throws IOException {
    assertEchoes(NioIoHandler.newFactory(), NioDatagramChannel.class);
  }

  @ParameterizedTest
  @EnumSource(names = {"AUTO", "UDP"})
  void echoesEverySizeInBothFamilies(BackendPreference backend) throws IOException {
    Selection selection = Selection.automatic(Endpoint.loopback(0)).withPreference(backend);
    assertEchoes(PacketIoHandler.newFactory(selection), PacketDatagramChannel.class);
  }

  @Test
  void aSingleStackChannelHasOnePort() {
    try (var loops = TestLoops.simulated(1)) {
      var bootstrap =
          new Bootstrap()
              .group(loops.group())
              .channelFactory((ChannelFactory<Channel>) PacketDatagramChannel::singleStack)
              .handler(new TestLoops.Inbox());
      var channel = (PacketDatagramChannel) bootstrap.bind(0).syncUninterruptibly().channel();
      assertEquals(1, channel.ports().size());
    }
  }

  private static void assertEchoes(IoHandlerFactory factory, Class<? extends Channel> type)
      throws IOException {
    assumeTrue(Ipv6Support.isAvailable(), "needs IPv6");
    var group = new MultiThreadIoEventLoopGroup(2, factory);
    try {
      Channel server =
          new Bootstrap()
              .group(group)
              .channel(type)
              .option(ChannelOption.RECVBUF_ALLOCATOR, new FixedRecvByteBufAllocator(1 << 16))
              .handler(new Echo())
              .bind(0)
              .syncUninterruptibly()
              .channel();
      int port = ((InetSocketAddress) server.localAddress()).getPort();
      exchange("127.0.0.1", port, 1, 1472, 1473, 8192, 65_507);
      exchange("::1", port, 1, 1473, 65_508, 65_527);
    } finally {
      group.shutdownGracefully(0, 10, TimeUnit.SECONDS).syncUninterruptibly();
    }
  }

  private static void exchange(String host, int port, int... sizes) throws IOException {
    try (var socket = new DatagramSocket()) {
      socket.setSoTimeout(30_000);
      socket.connect(InetAddress.getByName(host), port);
      for (int size : sizes) {
        byte[] payload = new byte[size];
        new Random(size).nextBytes(payload);
        socket.send(new java.net.DatagramPacket(payload, size));
        var reply = new java.net.DatagramPacket(new byte[1 << 16], 1 << 16);
        socket.receive(reply);
        assertArrayEquals(payload, Arrays.copyOf(reply.getData(), reply.getLength()));
      }
    }
  }

  private static final class Echo extends ChannelInboundHandlerAdapter {
    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      var packet = (DatagramPacket) message;
      var _ = context.writeAndFlush(new DatagramPacket(packet.content(), packet.sender()));
    }
  }
}
