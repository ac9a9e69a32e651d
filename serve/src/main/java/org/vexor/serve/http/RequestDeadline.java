package org.vexor.serve.http;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Closes a connection if the headers of its first request do not arrive within [#TIMEOUT_SECONDS]
/// after it opens, or if the body of any request is not complete within that time after its
/// headers.
final class RequestDeadline extends ChannelInboundHandlerAdapter {
  private static final int TIMEOUT_SECONDS = 30;

  private final Refusals refusals;
  private @Nullable Future<?> deadline;

  RequestDeadline(Refusals refusals) {
    this.refusals = refusals;
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    startTimer(context);
    context.fireChannelActive();
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (message instanceof HttpRequest) {
      startTimer(context);
    }
    if (message instanceof LastHttpContent) {
      cancelTimer();
    }
    context.fireChannelRead(message);
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    cancelTimer();
  }

  private void startTimer(ChannelHandlerContext context) {
    cancelTimer();
    Runnable onTimeout =
        () -> {
          refusals.add(Refusals.Limit.REQUEST_TIMEOUT);
          var _ = context.close();
        };
    deadline = context.executor().schedule(onTimeout, TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }

  private void cancelTimer() {
    if (deadline != null) {
      boolean _ = deadline.cancel(false);
      deadline = null;
    }
  }
}
