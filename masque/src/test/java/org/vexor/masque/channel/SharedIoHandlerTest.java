package org.vexor.masque.channel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.vexor.netty.EventLoops;
import org.vexor.netty.IdleMode;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.select.PacketEngines;

@EnabledOnOs(OS.LINUX)
final class SharedIoHandlerTest {
  /// The size of the response, which is chosen to exceed the socket's send buffer.
  private static final int RESPONSE_BYTES = 20_000_000;

  private static final int RESPONSE_PARTS = 10;

  /// Responds after the client's half-close. Each part of the response is written once the previous
  /// one has been sent.
  private static final class RespondAfterFin extends ChannelInboundHandlerAdapter {
    @Override
    public void channelActive(ChannelHandlerContext context) {
      context.read();
    }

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

  private final EventLoopGroup loops =
      new MultiThreadIoEventLoopGroup(
          1,
          SharedIoHandler.newFactory(PacketEngines.local(EngineOptions.DEFAULT), IdleMode.BLOCK));

  @AfterEach
  void shutDown() {
    EventLoops.shutDown(50, loops);
  }

  /// Connects to a server whose channel reads only on request.
  private Socket connect(ChannelHandler handler) throws Exception {
    Channel server =
        new ServerBootstrap()
            .group(loops)
            .channel(EpollServerSocketChannel.class)
            .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
            .childOption(ChannelOption.AUTO_READ, false)
            .childHandler(handler)
            .bind(InetAddress.getLoopbackAddress(), 0)
            .sync()
            .channel();
    var client =
        new Socket(
            InetAddress.getLoopbackAddress(),
            ((InetSocketAddress) server.localAddress()).getPort());
    client.setSoTimeout(20_000);
    return client;
  }

  @Test
  void sendsTheWholeResponseAfterAHalfClose() throws Exception {
    try (Socket client = connect(new RespondAfterFin())) {
      client.shutdownOutput();
      assertEquals(RESPONSE_BYTES, client.getInputStream().readAllBytes().length);
    }
  }

  @Test
  void aFinDoesNotOverrideBackpressure() throws Exception {
    var reads = new LinkedBlockingQueue<Integer>();
    var accepted = new CompletableFuture<Channel>();
    var handler =
        new SimpleChannelInboundHandler<ByteBuf>() {
          @Override
          public void channelActive(ChannelHandlerContext context) {
            accepted.complete(context.channel());
          }

          @Override
          protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) {
            reads.add(bytes.readableBytes());
          }
        };
    try (Socket client = connect(handler)) {
      client.getOutputStream().write(new byte[100]);
      client.shutdownOutput();
      Channel channel = accepted.get(20, TimeUnit.SECONDS);
      assertNull(reads.poll(200, TimeUnit.MILLISECONDS));
      channel.read();
      assertEquals(100, reads.poll(20, TimeUnit.SECONDS));
    }
  }

  @Test
  void stoppingTheLoopClosesItsConnections() throws Exception {
    try (Socket client = connect(new RespondAfterFin())) {
      client.shutdownOutput();
      assertEquals(0, client.getInputStream().read());
      shutDown();
      assertTrue(client.getInputStream().readAllBytes().length < RESPONSE_BYTES - 1);
    }
  }
}
