package org.vexor.masque.http3;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.ChannelInputShutdownReadComplete;

/// Tracks the HTTP/3 frame boundaries of a request stream, and closes the connection if the stream
/// ends inside a frame, as RFC 9114 §7.1 requires. Netty accepts such a truncated frame, so a
/// partial transfer would look complete.
final class TruncationDetector extends ChannelInboundHandlerAdapter {
  private static final int PREFIX_SHIFT = 6;
  private static final int FIRST_BITS = 0x3f;

  private final Http3Connection connection;

  /// The number of bytes that are missing from the varint being read, which is either a frame's
  /// type or its length.
  private int varintBytesLeft;

  private boolean typeRead;
  private long varint;
  private long payloadLeft;

  TruncationDetector(Http3Connection connection) {
    this.connection = connection;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (message instanceof ByteBuf bytes) {
      scan(bytes);
    }
    context.fireChannelRead(message);
  }

  private void scan(ByteBuf bytes) {
    int at = bytes.readerIndex();
    int end = bytes.writerIndex();
    while (at < end) {
      if (payloadLeft > 0) {
        int skipped = (int) Math.min(payloadLeft, end - at);
        payloadLeft -= skipped;
        at += skipped;
      } else {
        readVarintByte(bytes.getByte(at));
        at++;
      }
    }
  }

  private void readVarintByte(byte next) {
    if (varintBytesLeft == 0) {
      varintBytesLeft = 1 << (Byte.toUnsignedInt(next) >>> PREFIX_SHIFT);
      varint = next & FIRST_BITS;
    } else {
      varint = varint << Byte.SIZE | Byte.toUnsignedInt(next);
    }
    varintBytesLeft--;
    if (varintBytesLeft == 0) {
      payloadLeft = typeRead ? varint : 0;
      typeRead = !typeRead;
    }
  }

  private boolean isBetweenFrames() {
    return payloadLeft == 0 && varintBytesLeft == 0 && !typeRead;
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    boolean end =
        event instanceof ChannelInputShutdownEvent
            || event instanceof ChannelInputShutdownReadComplete;
    if (end && !isBetweenFrames()) {
      connection.quic().close(Http3Connection.FRAME_ERROR, "the stream ended within a frame");
    } else {
      context.fireUserEventTriggered(event);
    }
  }
}
