package org.vexor.serve.http;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.util.ReferenceCountUtil;
import java.util.ArrayDeque;
import java.util.Deque;

/// The last handler of a connection: works on one message at a time, on whatever thread, and has
/// nothing more read from the network meanwhile.
abstract class SerialHandler extends ChannelInboundHandlerAdapter {
  /// What came in the same packets as the message that is worked on.
  private final Deque<Object> waiting = new ArrayDeque<>();

  private boolean isBusy;

  /// Works on a message, which is released when this returns, and says in the end [#done].
  abstract void take(ChannelHandlerContext context, Object message);

  /// The next one may come. Any thread.
  final void done(ChannelHandlerContext context) {
    context.executor().execute(() -> turn(context));
  }

  @Override
  public final void channelRead(ChannelHandlerContext context, Object message) {
    waiting.add(message);
    if (!isBusy) {
      turn(context);
    }
  }

  private void turn(ChannelHandlerContext context) {
    Object next = waiting.poll();
    isBusy = next != null;
    context.channel().config().setAutoRead(!isBusy);
    if (next != null) {
      try {
        take(context, next);
      } finally {
        ReferenceCountUtil.release(next);
      }
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof IdleStateEvent) {
      var _ = context.close();
    }
  }

  /// What a client does to its connection is no news.
  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    var _ = context.close();
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    waiting.forEach(ReferenceCountUtil::release);
    waiting.clear();
    context.channel().config().setAutoRead(true);
  }
}
