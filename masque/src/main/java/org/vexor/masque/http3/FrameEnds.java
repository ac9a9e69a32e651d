package org.vexor.masque.http3;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.ChannelInputShutdownReadComplete;

/// First on a request stream: follows where its frames end. Netty takes a frame that the end of its
/// stream cuts off for whole; RFC 9114 §7.1 makes it an error of the connection, and without that
/// half a transfer would pass for all of it.
final class FrameEnds extends ChannelInboundHandlerAdapter {
  private static final int PREFIX_SHIFT = 6;
  private static final int FIRST_BITS = 0x3f;

  private final Http3Connection connection;

  /// Bytes to come of the number being read: a frame's type, then its length (RFC 9114 §7.1).
  private int numberLeft;

  private boolean typeRead;
  private long number;
  private long payloadLeft;

  FrameEnds(Http3Connection connection) {
    this.connection = connection;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (message instanceof ByteBuf bytes) {
      follow(bytes);
    }
    context.fireChannelRead(message);
  }

  private void follow(ByteBuf bytes) {
    int at = bytes.readerIndex();
    int end = bytes.writerIndex();
    while (at < end) {
      if (payloadLeft > 0) {
        int skipped = (int) Math.min(payloadLeft, end - at);
        payloadLeft -= skipped;
        at += skipped;
      } else {
        number(bytes.getByte(at));
        at++;
      }
    }
  }

  private void number(byte next) {
    if (numberLeft == 0) {
      numberLeft = 1 << (Byte.toUnsignedInt(next) >>> PREFIX_SHIFT);
      number = next & FIRST_BITS;
    } else {
      number = number << Byte.SIZE | Byte.toUnsignedInt(next);
    }
    numberLeft--;
    if (numberLeft == 0) {
      payloadLeft = typeRead ? number : 0;
      typeRead = !typeRead;
    }
  }

  private boolean isBetweenFrames() {
    return payloadLeft == 0 && numberLeft == 0 && !typeRead;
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
