package org.vexor.masque.channel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@EnabledOnOs(OS.LINUX)
final class HalfClosedSocketTest {
  private final Semaphore fins = new Semaphore(0);

  /// The peer sends the reset itself, which Linux would send in response to a probe after 60 s.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aResetAfterTheFinClosesTheChannelButAWaitingPeerDoesNot(boolean usesEpoll) throws Exception {
    var loops =
        new MultiThreadIoEventLoopGroup(
            1, usesEpoll ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());
    try (var server = new ServerSocket(0, 2, InetAddress.getLoopbackAddress())) {
      Bootstrap bootstrap =
          new Bootstrap()
              .group(loops)
              .channel(usesEpoll ? EpollSocketChannel.class : NioSocketChannel.class)
              .option(ChannelOption.ALLOW_HALF_CLOSURE, true)
              .remoteAddress(server.getLocalSocketAddress());
      Channel waiting = bootstrap.clone().handler(new OnFin()).connect().sync().channel();
      try (Socket waitingPeer = server.accept()) {
        waitingPeer.shutdownOutput();
        assertTrue(fins.tryAcquire(10, TimeUnit.SECONDS));
        Channel abandoned = bootstrap.handler(new OnFin()).connect().sync().channel();
        try (Socket peer = server.accept()) {
          peer.shutdownOutput();
          assertTrue(fins.tryAcquire(10, TimeUnit.SECONDS));
          peer.setSoLinger(true, 0);
        }
        assertTrue(abandoned.closeFuture().await(20, TimeUnit.SECONDS));
        assertTrue(waiting.isOpen());
        assertEquals(true, waiting.config().getOption(ChannelOption.SO_KEEPALIVE));
      }
    } finally {
      loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).sync();
    }
  }

  private final class OnFin extends ChannelInboundHandlerAdapter {
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
      if (event instanceof ChannelInputShutdownEvent) {
        HalfClosedSocket.closeWhenAbandoned(context.channel());
        fins.release();
      }
    }
  }
}
