package org.vexor.serve.stream.grpc;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.vexor.netty.internal.AcceptErrorHandler;

/// A handler for the listening channel that closes new connections while the connection limit is
/// reached. grpc-java has no such limit of its own.
final class ConnectionLimit extends ChannelInboundHandlerAdapter {
  private final int limit;
  private final AtomicInteger openCount = new AtomicInteger();
  private final AtomicLong refusedCount = new AtomicLong();

  ConnectionLimit(int limit) {
    this.limit = limit;
  }

  /// Creates a listening channel that has this handler in its pipeline.
  NioServerSocketChannel newServerChannel() {
    var serverChannel = new NioServerSocketChannel();
    serverChannel.pipeline().addLast(new AcceptErrorHandler(), this);
    return serverChannel;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object accepted) {
    var connection = (Channel) accepted;
    if (openCount.get() >= limit) {
      refusedCount.incrementAndGet();
      // A normal close needs an event loop, which the connection does not have yet.
      connection.unsafe().closeForcibly();
      return;
    }
    openCount.incrementAndGet();
    var _ = connection.closeFuture().addListener(_ -> openCount.decrementAndGet());
    context.fireChannelRead(connection);
  }

  long refusedCount() {
    return refusedCount.get();
  }
}
