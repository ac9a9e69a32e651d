package org.vexor.masque.front;

import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.ChannelOutputShutdownException;

/// Closes an application's connection after a failed write, unless the application had closed it
/// cleanly. In that case the socket may hold the end of an upload, which must still be read. After
/// a reset it must not be, because the write has consumed the error and a read would report a FIN.
final class WriteFailureHandler extends ChannelOutboundHandlerAdapter
    implements ChannelFutureListener {
  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    context.channel().config().setAutoClose(false);
  }

  @Override
  public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
    context.write(message, promise.unvoid()).addListener(this);
  }

  /// Linux reports EPIPE if a FIN preceded the reset, and otherwise ECONNRESET. The JDK exposes the
  /// difference only in the message.
  @Override
  public void operationComplete(ChannelFuture write) {
    if (write.cause() instanceof ChannelOutputShutdownException failure
        && !String.valueOf(failure.getCause()).contains("Broken pipe")) {
      var _ = write.channel().close();
    }
  }
}
