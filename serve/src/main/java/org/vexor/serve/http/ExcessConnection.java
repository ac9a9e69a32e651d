package org.vexor.serve.http;

import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import java.util.concurrent.TimeUnit;

/// Handles a connection that exceeds the server's connection limit: responds to its first request
/// with status 503. The connection is closed after one second at the latest.
final class ExcessConnection extends ChannelInboundHandlerAdapter {
  private final int limit;

  /// Creates the handler.
  ///
  /// @param limit the server's connection limit, which the response states
  ExcessConnection(int limit) {
    this.limit = limit;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    Runnable close =
        () -> {
          var _ = context.close();
        };
    var _ = context.executor().schedule(close, 1, TimeUnit.SECONDS);
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    // Wait for the end of the request: closing with unread input would reset the connection and
    // discard the response.
    if (message instanceof LastHttpContent) {
      var _ =
          context
              .writeAndFlush(HttpLimits.rejectConnection(limit))
              .addListener(ChannelFutureListener.CLOSE);
    }
    ReferenceCountUtil.release(message);
  }

  /// Closes the connection on any error, such as a reset or a failed TLS handshake. Nothing is
  /// logged, because the connection has already been counted as refused.
  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    var _ = context.close();
  }
}
