package org.vexor.serve.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import java.util.Map;

/// Counts what a connection's decoders hold against the [BufferBudget]: incomplete request heads
/// and WebSocket messages, and the largest head so far, since the decoder's buffer never shrinks.
/// Confined to the event loop.
final class InputMeter {
  /// A byte of a head is in the decoder's buffer and in a string, and both may be twice as large.
  private static final int WEIGHT = 4;

  private static final int HEADER_OVERHEAD_BYTES = 32;

  private final BufferBudget.Account account;
  private long undecodedBytes;
  private long chargedBytes;
  private long maxHeadBytes;
  private boolean isUpgraded;

  InputMeter(BufferBudget.Account account) {
    this.account = account;
  }

  /// The handler that precedes the decoder.
  ChannelHandler beforeDecoder() {
    return new ChannelInboundHandlerAdapter() {
      @Override
      public void channelRead(ChannelHandlerContext context, Object message) {
        undecodedBytes += message instanceof ByteBuf bytes ? bytes.readableBytes() : 0;
        context.fireChannelRead(message);
        long change =
            (isUpgraded ? 1 : WEIGHT) * undecodedBytes + WEIGHT * maxHeadBytes - chargedBytes;
        chargedBytes += change;
        if (change > 0) {
          boolean _ = account.charge(change);
        } else if (change < 0) {
          account.release(-change);
        }
      }
    };
  }

  /// The handler that follows the decoder.
  ChannelHandler afterDecoder() {
    return new ChannelInboundHandlerAdapter() {
      @Override
      public void channelRead(ChannelHandlerContext context, Object message) {
        if (message instanceof HttpRequest request) {
          maxHeadBytes = Math.max(maxHeadBytes, sizeOf(request));
          isUpgraded = request.headers().contains(HttpHeaderNames.UPGRADE);
        }
        if (!(message instanceof WebSocketFrame frame) || frame.isFinalFragment()) {
          undecodedBytes = 0;
        }
        context.fireChannelRead(message);
      }
    };
  }

  private static long sizeOf(HttpRequest request) {
    long size = request.uri().length();
    for (var headers = request.headers().iteratorCharSequence(); headers.hasNext(); ) {
      Map.Entry<CharSequence, CharSequence> header = headers.next();
      size += HEADER_OVERHEAD_BYTES + header.getKey().length() + header.getValue().length();
    }
    return size;
  }
}
