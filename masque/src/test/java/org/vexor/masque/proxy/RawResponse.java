package org.vexor.masque.proxy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import org.vexor.masque.MasqueLab;
import org.vexor.masque.http.HttpVersion;

/// The unparsed response of a proxy to a request that was sent verbatim.
///
/// @param closedCleanly whether reading ended because the proxy sent a TLS close_notify
record RawResponse(String text, boolean closedCleanly) {
  /// Sends `request` to the proxy on a new connection and reads the response.
  ///
  /// @param alpnVersion the HTTP version to negotiate with ALPN, which may differ from that of the
  ///   request
  /// @param terminator the text after which reading stops; if it is empty, reading continues until
  ///   the connection ends
  static RawResponse fetch(
      String request, ProxyLab lab, MasqueProxy proxy, HttpVersion alpnVersion, String terminator)
      throws Exception {
    var reader = new Reader(terminator);
    lab.connectTls(
        alpnVersion,
        proxy.localAddress(),
        channel -> {
          channel.pipeline().addLast(reader);
          return channel.writeAndFlush(Unpooled.copiedBuffer(request, StandardCharsets.ISO_8859_1));
        });
    return MasqueLab.await(reader.result);
  }

  private static final class Reader extends SimpleChannelInboundHandler<ByteBuf> {
    private final CompletableFuture<RawResponse> result = new CompletableFuture<>();
    private final StringBuilder text = new StringBuilder();
    private final String terminator;

    private Reader(String terminator) {
      this.terminator = terminator;
    }

    private void complete(boolean closedCleanly) {
      result.complete(new RawResponse(text.toString(), closedCleanly));
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) {
      text.append(bytes.toString(StandardCharsets.ISO_8859_1));
      if (!terminator.isEmpty() && text.indexOf(terminator) >= 0) {
        complete(false);
      }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
      if (event instanceof SslCloseCompletionEvent close && close.isSuccess()) {
        complete(true);
      }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      complete(false);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      complete(false);
    }
  }
}
