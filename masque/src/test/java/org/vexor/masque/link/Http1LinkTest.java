package org.vexor.masque.link;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import jdk.net.ExtendedSocketOptions;
import org.junit.jupiter.api.Test;
import org.vexor.masque.http.FieldLines;
import org.vexor.masque.http.RequestFailure;
import org.vexor.masque.http.RequestHead;
import org.vexor.masque.http.RequestStream;
import org.vexor.masque.http.ResponseHandler;
import org.vexor.masque.http.ResponseHead;
import org.vexor.masque.http.StreamListener;

final class Http1LinkTest {
  private final Queue<CompletableFuture<Channel>> dials = new ArrayDeque<>();
  private final List<RequestFailure> failures = new ArrayList<>();

  private final ResponseHandler handler =
      new ResponseHandler() {
        @Override
        public StreamListener response(RequestStream stream, ResponseHead head) {
          throw new AssertionError("unexpected response");
        }

        @Override
        public void failed(RequestFailure failure) {
          failures.add(failure);
        }
      };

  /// Without it, a tunnel that only receives would wait for ever after a lost reset.
  @Test
  void aTunnelUsesTcpKeepAlive() throws Exception {
    var loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    try (var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Channel channel =
          new Bootstrap()
              .group(loops)
              .channel(NioSocketChannel.class)
              .handler(new ChannelInboundHandlerAdapter())
              .connect(server.getLocalSocketAddress())
              .sync()
              .channel();
      new Http1Link(channel, CompletableFuture::new)
          .request(RequestHead.connectTcp("192.0.2.1:80", FieldLines.EMPTY), handler);
      channel.eventLoop().submit(() -> {}).sync();
      assertEquals(true, channel.config().getOption(ChannelOption.SO_KEEPALIVE));
      assertEquals(
          60, channel.config().getOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPIDLE)));
    } finally {
      loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).sync();
    }
  }

  @Test
  void limitsConcurrentDials() {
    var closedChannel = new EmbeddedChannel();
    var _ = closedChannel.close();
    var link =
        new Http1Link(
            closedChannel,
            () -> {
              var dial = new CompletableFuture<Channel>();
              dials.add(dial);
              return dial;
            });
    int requests = Http1Link.MAX_CONCURRENT_DIALS + 8;
    for (int i = 0; i < requests; i++) {
      link.request(RequestHead.connectTcp("192.0.2.1:80", FieldLines.EMPTY), handler);
    }
    closedChannel.runPendingTasks();
    assertEquals(Http1Link.MAX_CONCURRENT_DIALS, dials.size());
    for (int failedCount = 1; !dials.isEmpty(); failedCount++) {
      dials.remove().completeExceptionally(new IllegalStateException("refused"));
      closedChannel.runPendingTasks();
      assertEquals(Math.min(Http1Link.MAX_CONCURRENT_DIALS, requests - failedCount), dials.size());
    }
    assertEquals(requests, failures.size());
  }
}
