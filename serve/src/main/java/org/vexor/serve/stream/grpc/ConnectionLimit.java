package org.vexor.serve.stream.grpc;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/// A handler for the listening channel that closes new connections while the connection limit is
/// reached. grpc-java has no such limit of its own.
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
      // A normal close needs an event loop, which the connection does not have yet.
      connection.unsafe().closeForcibly();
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
