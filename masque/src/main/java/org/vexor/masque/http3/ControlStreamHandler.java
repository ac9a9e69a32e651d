package org.vexor.masque.http3;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http3.Http3GoAwayFrame;
import io.netty.handler.codec.http3.Http3SettingsFrame;
import io.netty.util.ReferenceCountUtil;

/// Handles SETTINGS and GOAWAY on the peer's control stream.
final class ControlStreamHandler extends ChannelInboundHandlerAdapter {
  private static final System.Logger LOG = System.getLogger(ControlStreamHandler.class.getName());

  private final Http3Connection connection;

  ControlStreamHandler(Http3Connection connection) {
    this.connection = connection;
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object frame) {
    try {
      switch (frame) {
        case Http3SettingsFrame settings ->
            connection.settingsReceived(PeerSettings.of(settings.settings()));
        case Http3GoAwayFrame goAway -> connection.goAwayReceived(goAway.id());
        default -> {
          // Other frame types need no handling.
        }
      }
    } finally {
      ReferenceCountUtil.release(frame);
    }
  }

  /// Closes the connection if the peer sent an invalid setting. In that case Netty's parser throws
  /// and can no longer find the frame boundaries, but Netty leaves the connection open.
  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    if (cause.getCause() instanceof IllegalArgumentException) {
      connection.quic().close(Http3Connection.SETTINGS_ERROR, "invalid SETTINGS value");
    } else {
      LOG.log(System.Logger.Level.DEBUG, () -> "control stream of " + connection.quic(), cause);
    }
  }
}
