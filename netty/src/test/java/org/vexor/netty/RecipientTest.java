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

/// Tests a multihomed host, using the many addresses of 127.0.0.0/8.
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
  void theRecipientIsTheAddressThatWasAskedAndAnswersComeFromThere() {
    try (Lab lab = new Lab(1, () -> new BatchEngine(OPTIONS), IdleMode.BLOCK)) {
      var asked = new Lab.Inbox();
      var answered = new Lab.Inbox();
      var all = new InetSocketAddress("0.0.0.0", 0);
      var server = (PacketDatagramChannel) bind(lab, asked, all);
      var echo = (PacketDatagramChannel) bind(lab, new Echo(), all);
      PacketDatagramChannel client = lab.bind(answered);
      for (String host : new String[] {"127.0.0.1", "127.0.0.2", "127.0.0.1"}) {
        var to = new InetSocketAddress(host, Lab.at(server).getPort());
        client.writeAndFlush(Lab.packet(1, to)).syncUninterruptibly();
        DatagramPacket packet = asked.take();
        assertEquals(to, packet.recipient());
        assertTrue(packet.release());

        var from = new InetSocketAddress(host, Lab.at(echo).getPort());
        client.writeAndFlush(Lab.packet(2, from)).syncUninterruptibly();
        DatagramPacket answer = answered.take();
        assertEquals(from, answer.sender());
        assertTrue(answer.release());
      }
    }
  }

  private static io.netty.channel.Channel bind(
      Lab lab, io.netty.channel.ChannelHandler handler, InetSocketAddress address) {
    return lab.bootstrap(handler).bind(address).syncUninterruptibly().channel();
  }
}
