package org.vexor.serve.http;

import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import java.util.concurrent.TimeUnit;

/// Responds with status 503 to the first request on a connection beyond the limit. A connection
/// without a request is closed after a second.
public final class ExcessConnection extends ChannelInboundHandlerAdapter {
  /// Beyond this many excess connections, a server closes new ones without a response.
  public static final int MAX = 64;

  private final int limit;

  /// @param limit the server's connection limit, for the message
  public ExcessConnection(int limit) {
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
    // Closing with unread input would reset the connection and discard the response.
    if (message instanceof LastHttpContent) {
      var _ =
          context
              .writeAndFlush(HttpLimits.rejectConnection(limit))
              .addListener(ChannelFutureListener.CLOSE);
    }
    ReferenceCountUtil.release(message);
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    var _ = context.close(); // a reset or a failed handshake; the refusal is already counted
  }
}
