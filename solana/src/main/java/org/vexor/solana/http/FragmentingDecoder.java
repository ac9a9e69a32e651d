package org.vexor.solana.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.CorruptedFrameException;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.ContinuationWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketFrameDecoder;
import java.util.List;

/// Decodes a server's WebSocket frames (RFC 6455 §5.2), and emits a text message as continuation
/// frames while it arrives. Netty's decoder holds a frame whole, so it cannot skip an oversized
/// one.
final class FragmentingDecoder extends ByteToMessageDecoder implements WebSocketFrameDecoder {
  private static final int FIN = 0x80;
  private static final int CONTINUATION = 0;
  private static final int TEXT = 1;
  private static final int BINARY = 2;
  private static final int CLOSE = FIN | 8;
  private static final int PING = FIN | 9;
  private static final int PONG = FIN | 10;
  private static final int MASKED = 0x80;
  private static final int LENGTH_16 = 126;
  private static final int LENGTH_64 = 127;

  /// The bytes of the current data frame that have not been emitted.
  private long remaining;

  /// Whether the latest data frame was not the last of its message.
  private boolean expectsContinuation;

  private boolean hasFailed;

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
    if (hasFailed) {
      in.skipBytes(in.readableBytes());
    } else if (remaining > 0) {
      emitData(in, out);
    } else if (in.readableBytes() >= 2) {
      decodeHeader(in, out);
    }
  }

  private void decodeHeader(ByteBuf in, List<Object> out) {
    int type = in.getUnsignedByte(in.readerIndex());
    int shortLength = in.getUnsignedByte(in.readerIndex() + 1);
    require(shortLength < MASKED, "invalid WebSocket frame: it is masked");
    if (type == CLOSE || type == PING || type == PONG) {
      require(shortLength < LENGTH_16, "invalid WebSocket frame: a control frame is too long");
      if (in.readableBytes() >= 2 + shortLength) {
        ByteBuf payload = in.skipBytes(2).readRetainedSlice(shortLength);
        out.add(
            switch (type) {
              case CLOSE -> new CloseWebSocketFrame(true, 0, payload);
              case PING -> new PingWebSocketFrame(payload);
              default -> new PongWebSocketFrame(payload);
            });
      }
      return;
    }
    require((type & ~FIN) != BINARY, "unexpected binary message");
    require(
        (type & ~FIN) == (expectsContinuation ? CONTINUATION : TEXT),
        "invalid WebSocket frame: unexpected opcode");
    int lengthBytes =
        shortLength == LENGTH_64 ? Long.BYTES : shortLength == LENGTH_16 ? Short.BYTES : 0;
    if (in.readableBytes() >= 2 + lengthBytes) {
      in.skipBytes(2);
      remaining =
          lengthBytes == 0
              ? shortLength
              : lengthBytes == Long.BYTES ? in.readLong() : in.readUnsignedShort();
      require(remaining >= 0, "invalid WebSocket frame: negative length");
      expectsContinuation = (type & FIN) == 0;
      emitData(in, out);
    }
  }

  private void emitData(ByteBuf in, List<Object> out) {
    int length = (int) Math.min(remaining, in.readableBytes());
    remaining -= length;
    boolean isLast = remaining == 0 && !expectsContinuation;
    out.add(new ContinuationWebSocketFrame(isLast, 0, in.readRetainedSlice(length)));
  }

  private void require(boolean condition, String failure) {
    if (!condition) {
      hasFailed = true;
      throw new CorruptedFrameException(failure);
    }
  }
}
