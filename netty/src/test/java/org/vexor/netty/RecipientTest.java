package org.vexor.netty;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.DatagramPacket;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.Test;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.batch.BatchEngine;

/// Tests that a channel bound to the wildcard address reports each datagram's destination address,
/// and replies from it. Several addresses in 127.0.0.0/8 stand in for a multihomed host.
final class RecipientTest {
  private static final EngineOptions OPTIONS = EngineOptions.DEFAULT.withFrames(64, 16);

  /// Echoes each datagram to its sender.
  private static final class Echo extends ChannelInboundHandlerAdapter {
    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      var packet = (DatagramPacket) message;
      var _ = context.writeAndFlush(new DatagramPacket(packet.content(), packet.sender()));
    }
  }

  @Test
  void reportsDestinationAddressAndRepliesFromIt() {
    try (TestLoops loops = new TestLoops(1, () -> new BatchEngine(OPTIONS), IdleMode.BLOCK)) {
      var requests = new TestLoops.Inbox();
      var replies = new TestLoops.Inbox();
      var wildcard = new InetSocketAddress("0.0.0.0", 0);
      var server = (PacketDatagramChannel) bind(loops, requests, wildcard);
      var echo = (PacketDatagramChannel) bind(loops, new Echo(), wildcard);
      PacketDatagramChannel client = loops.bind(replies);
      for (String host : new String[] {"127.0.0.1", "127.0.0.2", "127.0.0.1"}) {
        var serverAddress = new InetSocketAddress(host, TestLoops.addressOf(server).getPort());
        client.writeAndFlush(TestLoops.packet(1, serverAddress)).syncUninterruptibly();
        DatagramPacket packet = requests.take();
        assertEquals(serverAddress, packet.recipient());
        assertTrue(packet.release());

        var echoAddress = new InetSocketAddress(host, TestLoops.addressOf(echo).getPort());
        client.writeAndFlush(TestLoops.packet(2, echoAddress)).syncUninterruptibly();
        DatagramPacket reply = replies.take();
        assertEquals(echoAddress, reply.sender());
        assertTrue(reply.release());
      }
    }
  }

  private static io.netty.channel.Channel bind(
      TestLoops loops, io.netty.channel.ChannelHandler handler, InetSocketAddress address) {
    return loops.bootstrap(handler).bind(address).syncUninterruptibly().channel();
  }
}
