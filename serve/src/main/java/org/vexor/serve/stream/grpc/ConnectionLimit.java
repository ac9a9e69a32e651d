package org.vexor.serve.stream.grpc;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/// Closes accepted connections beyond a limit, which grpc-java lacks.
final class ConnectionLimit extends ChannelInboundHandlerAdapter {
  private final int limit;
  private final AtomicInteger open = new AtomicInteger();
  private final AtomicLong refused = new AtomicLong();

  ConnectionLimit(int limit) {
    this.limit = limit;
  }

  NioServerSocketChannel newListener() {
    var listener = new NioServerSocketChannel();
    listener.pipeline().addLast(this);
    return listener;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object accepted) {
    var connection = (Channel) accepted;
    if (open.get() >= limit) {
      refused.incrementAndGet();
      connection.unsafe().closeForcibly(); // it has no event loop yet
      return;
    }
    open.incrementAndGet();
    var _ = connection.closeFuture().addListener(_ -> open.decrementAndGet());
    context.fireChannelRead(connection);
  }

  long refused() {
    return refused.get();
  }
}
