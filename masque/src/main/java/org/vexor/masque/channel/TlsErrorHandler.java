package org.vexor.masque.channel;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.AttributeKey;
import javax.net.ssl.SSLException;

/// Closes a client's TCP connection on an error, and records a TLS error for [#describeClose]. In
/// TLS 1.3, the alert that rejects a client's certificate arrives after the handshake has
/// completed.
public final class TlsErrorHandler extends ChannelInboundHandlerAdapter {
  private static final System.Logger LOG = System.getLogger(TlsErrorHandler.class.getName());
  private static final AttributeKey<String> ERROR =
      AttributeKey.valueOf(TlsErrorHandler.class, "error");

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    LOG.log(System.Logger.Level.DEBUG, () -> "TLS to " + context.channel(), cause);
    if (cause.getCause() instanceof SSLException error) {
      var _ = context.channel().attr(ERROR).setIfAbsent(error.getMessage());
    }
    var _ = context.close();
  }

  /// Returns `reason`, followed by the TLS error that closed the channel, if there was one.
  public static String describeClose(Channel channel, String reason) {
    String error = channel.attr(ERROR).get();
    return error == null ? reason : reason + ": " + error;
  }
}
