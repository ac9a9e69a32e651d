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
  // In a QUIC varint, the top two bits of the first byte are the base-2 logarithm of its size, and
  // the other six bits begin its value (RFC 9000 §16).
  private static final int VARINT_LENGTH_SHIFT = 6;
  private static final int VARINT_FIRST_BYTE_MASK = 0x3f;

  private final Http3Connection connection;

  /// The number of bytes that are missing from the varint being read, which is either a frame's
  /// type or its length.
  private int varintBytesLeft;

  /// Whether the current frame's type has been read, but its length has not been read completely.
  private boolean typeRead;

  private long varint;
  private long payloadBytesLeft;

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
    int index = bytes.readerIndex();
    int end = bytes.writerIndex();
    while (index < end) {
      if (payloadBytesLeft > 0) {
        int skipped = (int) Math.min(payloadBytesLeft, end - index);
        payloadBytesLeft -= skipped;
        index += skipped;
      } else {
        readVarintByte(bytes.getByte(index));
        index++;
      }
    }
  }

  private void readVarintByte(byte nextByte) {
    if (varintBytesLeft == 0) {
      varintBytesLeft = 1 << (Byte.toUnsignedInt(nextByte) >>> VARINT_LENGTH_SHIFT);
      varint = nextByte & VARINT_FIRST_BYTE_MASK;
    } else {
      varint = varint << Byte.SIZE | Byte.toUnsignedInt(nextByte);
    }
    varintBytesLeft--;
    if (varintBytesLeft == 0) {
      payloadBytesLeft = typeRead ? varint : 0;
      typeRead = !typeRead;
    }
  }

  private boolean isBetweenFrames() {
    return payloadBytesLeft == 0 && varintBytesLeft == 0 && !typeRead;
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
