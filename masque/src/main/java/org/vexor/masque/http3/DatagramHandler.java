package org.vexor.masque.http3;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.handler.codec.quic.QuicStreamResetException;
import io.netty.handler.codec.quic.QuicStreamType;
import org.vexor.masque.datagram.DatagramOutcome;
import org.vexor.masque.datagram.DatagramRegistry;
import org.vexor.quic.QuicConnection;
import org.vexor.quic.direct.DatagramSink;

/// Passes an HTTP/3 connection's QUIC DATAGRAM frames to its [DatagramRegistry], and notifies the
/// connection's streams when a path change may have altered the maximum datagram size. It also
/// closes unidirectional streams that the peer resets.
final class DatagramHandler extends ChannelInboundHandlerAdapter implements DatagramSink {
  private final Http3Connection connection;
  private final DatagramRegistry registry;

  DatagramHandler(Http3Connection connection, DatagramRegistry registry) {
    this.connection = connection;
    this.registry = registry;
  }

  @Override
  public void datagram(ByteBuf payload) {
    if (registry.receive(payload) == DatagramOutcome.MALFORMED) {
      connection
          .quic()
          .close(Http3Connection.DATAGRAM_ERROR, "a datagram without a quarter stream id");
    }
  }

  @Override
  public void datagramsRead() {
    registry.readComplete();
  }

  /// Adds a handler to each new unidirectional stream, which closes the stream quietly if the peer
  /// resets it. A peer may send a keep-alive by opening such a stream and resetting it before
  /// sending the stream type.
  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (message instanceof QuicStreamChannel stream
        && stream.type() == QuicStreamType.UNIDIRECTIONAL) {
      stream.pipeline().addLast(new ResetHandler());
    }
    context.fireChannelRead(message);
  }

  private static final class ResetHandler extends ChannelInboundHandlerAdapter {
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      if (cause instanceof QuicStreamResetException) {
        var _ = context.close();
      } else {
        context.fireExceptionCaught(cause);
      }
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof QuicConnection.PathChanged) {
      connection.maxDatagramChanged();
    }
    context.fireUserEventTriggered(event);
  }
}
