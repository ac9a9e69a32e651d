package org.vexor.masque.link;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/// Tests that a channel on [HalfCloseEpollHandler] can keep sending after the peer has half-closed
/// the connection.
@EnabledOnOs(OS.LINUX)
final class HalfCloseEpollHandlerTest {
  /// The size of the response, which is chosen to exceed the socket's send buffer.
  private static final int RESPONSE_BYTES = 20_000_000;

  private static final int RESPONSE_PARTS = 10;

  /// Responds after the client's half-close. Each part of the response is written once the previous
  /// one has been sent.
  private static final class RespondAfterFin extends ChannelInboundHandlerAdapter {
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
      if (event instanceof ChannelInputShutdownEvent) {
        writeParts(context, RESPONSE_PARTS);
      }
    }

    private void writeParts(ChannelHandlerContext context, int remainingParts) {
      var writeFuture =
          context.writeAndFlush(Unpooled.wrappedBuffer(new byte[RESPONSE_BYTES / RESPONSE_PARTS]));
      var _ =
          remainingParts == 1
              ? writeFuture.addListener(ChannelFutureListener.CLOSE)
              : writeFuture.addListener(
                  _ -> context.executor().execute(() -> writeParts(context, remainingParts - 1)));
    }
  }

  @Test
  void sendsTheWholeResponseAfterAHalfClose() throws Exception {
    try (var loops = new MultiThreadIoEventLoopGroup(1, HalfCloseEpollHandler.newFactory())) {
      Channel server =
          new ServerBootstrap()
              .group(loops)
              .channel(EpollServerSocketChannel.class)
              .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
              .childOption(ChannelOption.AUTO_READ, false)
              .childHandler(
                  new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                      channel.pipeline().addLast(new RespondAfterFin());
                    }
                  })
              .bind(InetAddress.getLoopbackAddress(), 0)
              .sync()
              .channel();
      int port = ((InetSocketAddress) server.localAddress()).getPort();
      for (int i = 0; i < 3; i++) {
        try (var client = new Socket(InetAddress.getLoopbackAddress(), port)) {
          client.shutdownOutput();
          assertEquals(RESPONSE_BYTES, client.getInputStream().readAllBytes().length);
        }
      }
    }
  }
}
