package org.vexor.serve.http;

import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.util.ReferenceCountUtil;
import org.jspecify.annotations.Nullable;

/// A connection that streams server-sent events until it closes (HTML standard §9.2).
final class EventConnection extends ChannelInboundHandlerAdapter {
  private final HttpCall call;
  private final EventSource source;
  private final BufferBudget.Account account;
  private @Nullable SocketClient client;

  EventConnection(HttpCall call, EventSource source, BufferBudget.Account account) {
    this.account = account;
    this.call = call;
    this.source = source;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    var response = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
    HttpUtil.setTransferEncodingChunked(response, true);
    response
        .headers()
        .set(HttpHeaderNames.CONTENT_TYPE, "text/event-stream")
        // Without this header, nginx buffers the stream.
        .set("X-Accel-Buffering", "no")
        .set(HttpHeaderNames.CACHE_CONTROL, HttpHeaderValues.NO_STORE);
    var _ = context.writeAndFlush(response);
    client =
        new ChannelClient(
            context.channel(),
            account,
            text -> new DefaultHttpContent(ByteBufUtil.writeUtf8(context.alloc(), text)));
    client.beginCall();
    source.onConnect(call, client);
  }

  /// Closes the connection, because no further request is allowed on an event stream.
  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    ReferenceCountUtil.release(message);
    var _ = context.close();
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof IdleStateEvent) {
      var _ = context.close();
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    if (client != null) {
      source.onDisconnect(client);
      client = null;
    }
    context.fireChannelInactive();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    var _ = context.close();
  }
}
