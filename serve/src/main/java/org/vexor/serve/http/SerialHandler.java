package org.vexor.serve.http;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.util.ReferenceCountUtil;
import java.util.ArrayDeque;
import java.util.Deque;

/// The last handler of a Netty pipeline, which processes one message at a time. A subclass may
/// finish a message on another thread; reading from the network is paused until it calls [#done].
abstract class SerialHandler extends ChannelInboundHandlerAdapter {
  /// Decoded messages that wait to be processed. Messages can still arrive after reading is paused,
  /// because one read can contain several.
  private final Deque<Object> pending = new ArrayDeque<>();

  private boolean isBusy;

  /// Processes a message. This class releases the message when the method returns. The subclass
  /// must call [#done] when it has finished with the message.
  abstract void process(ChannelHandlerContext context, Object message);

  /// Signals that the current message has been processed, and continues with the next one.
  /// Thread-safe.
  final void done(ChannelHandlerContext context) {
    context.executor().execute(() -> processNext(context));
  }

  @Override
  public final void channelRead(ChannelHandlerContext context, Object message) {
    pending.add(message);
    if (!isBusy) {
      processNext(context);
    }
  }

  private void processNext(ChannelHandlerContext context) {
    Object next = pending.poll();
    setBusy(context, next != null);
    context.channel().config().setAutoRead(!isBusy);
    if (next != null) {
      try {
        process(context, next);
      } finally {
        ReferenceCountUtil.release(next);
      }
    }
  }

  private void setBusy(ChannelHandlerContext context, boolean value) {
    if (value && !isBusy) {
      ConnectionActivity.of(context.channel()).beginCall();
    } else if (!value && isBusy) {
      ConnectionActivity.of(context.channel()).endCall();
    }
    isBusy = value;
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof IdleStateEvent) {
      var _ = context.close();
    }
  }

  /// Closes the connection. Resets and malformed input from clients are routine, so they are not
  /// logged.
  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    var _ = context.close();
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    pending.forEach(ReferenceCountUtil::release);
    pending.clear();
    setBusy(context, false);
    context.channel().config().setAutoRead(true);
  }
}
