package org.vexor.serve.http;

import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.netty.util.ReferenceCountUtil;
import java.util.function.Consumer;

/// Rejects a request that [HttpLimits#codec] could not decode, and closes the connection. If the
/// request exceeds a size limit, the response states that limit.
public final class UndecodableRequests extends ChannelInboundHandlerAdapter {
  private final Consumer<Refusals.Limit> onLimitExceeded;
  private boolean isRejected;

  /// Creates the handler.
  ///
  /// @param onLimitExceeded called with the size limit that a rejected request has exceeded
  public UndecodableRequests(Consumer<Refusals.Limit> onLimitExceeded) {
    this.onLimitExceeded = onLimitExceeded;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (!isRejected && message instanceof HttpObject part && part.decoderResult().isFailure()) {
      isRejected = true;
      var _ =
          context
              .writeAndFlush(rejection(part.decoderResult().cause()))
              .addListener(ChannelFutureListener.CLOSE);
    }
    if (isRejected) {
      ReferenceCountUtil.release(message);
    } else {
      context.fireChannelRead(message);
    }
  }

  private FullHttpResponse rejection(Throwable cause) {
    if (cause instanceof TooLongHttpLineException) {
      onLimitExceeded.accept(Refusals.Limit.URL_LENGTH);
      return HttpLimits.rejection(
          414,
          "the request line exceeds the limit of " + HttpLimits.MAX_REQUEST_LINE_BYTES + " bytes");
    }
    if (cause instanceof TooLongHttpHeaderException) {
      onLimitExceeded.accept(Refusals.Limit.HEADER_SIZE);
      return HttpLimits.rejection(
          431, "the request headers exceed the limit of " + HttpLimits.MAX_HEADER_BYTES + " bytes");
    }
    return HttpLimits.rejection(400, "malformed HTTP request");
  }
}
