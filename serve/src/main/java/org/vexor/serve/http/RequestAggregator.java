package org.vexor.serve.http;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http.FullHttpMessage;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.util.ReferenceCountUtil;
import org.jspecify.annotations.Nullable;

/// Assembles the parts of an HTTP request into one message, with a body of at most
/// [HttpLimits#MAX_BODY_BYTES]. While the body arrives, its bytes count against the server's
/// [BufferBudget].
final class RequestAggregator extends HttpObjectAggregator {
  private final BufferBudget.Account account;
  private final Refusals refusals;
  private long chargedBytes;

  RequestAggregator(BufferBudget.Account account, Refusals refusals) {
    super(HttpLimits.MAX_BODY_BYTES);
    this.account = account;
    this.refusals = refusals;
  }

  @Override
  protected void aggregate(FullHttpMessage request, HttpContent content) throws Exception {
    chargedBytes += content.content().readableBytes();
    boolean _ = account.charge(content.content().readableBytes());
    super.aggregate(request, content);
  }

  @Override
  protected void finishAggregation(FullHttpMessage request) throws Exception {
    releaseChargedBytes();
    super.finishAggregation(request);
  }

  private void releaseChargedBytes() {
    account.release(chargedBytes);
    chargedBytes = 0;
  }

  @Override
  protected @Nullable Object newContinueResponse(
      HttpMessage request, int maxContentLength, ChannelPipeline pipeline) {
    Object response = super.newContinueResponse(request, maxContentLength, pipeline);
    if (response instanceof HttpResponse head
        && head.status().equals(HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE)) {
      ReferenceCountUtil.release(response);
      return rejectTooLarge();
    }
    return response;
  }

  /// Responds with status 413. The connection stays open and the rest of the body is discarded, so
  /// that the client can read the response. [RequestDeadline] limits how long the discarding may
  /// take.
  @Override
  protected void handleOversizedMessage(ChannelHandlerContext context, HttpMessage request) {
    releaseChargedBytes();
    FullHttpResponse response = rejectTooLarge();
    response.headers().remove(HttpHeaderNames.CONNECTION);
    var _ = context.writeAndFlush(response);
  }

  private FullHttpResponse rejectTooLarge() {
    refusals.add(Refusals.Limit.REQUEST_SIZE);
    return HttpLimits.rejection(
        413, "the request body exceeds the limit of " + HttpLimits.MAX_BODY_BYTES + " bytes");
  }
}
