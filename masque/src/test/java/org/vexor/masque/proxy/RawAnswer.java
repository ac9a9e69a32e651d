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

/// The proxy's raw response to a raw request.
///
/// @param inOrder whether the connection ended with a TLS close_notify
record RawAnswer(String text, boolean inOrder) {
  /// @param agreed the version to negotiate with ALPN, regardless of the request's
  /// @param enough reading stops at this text; if empty, at the end of the connection
  static RawAnswer to(
      String request, ProxyLab lab, MasqueProxy proxy, HttpVersion agreed, String enough)
      throws Exception {
    var reader = new Reader(enough);
    lab.tcp(
        agreed,
        proxy.localAddress(),
        channel -> {
          channel.pipeline().addLast(reader);
          return channel.writeAndFlush(Unpooled.copiedBuffer(request, StandardCharsets.ISO_8859_1));
        });
    return MasqueLab.await(reader.over);
  }

  private static final class Reader extends SimpleChannelInboundHandler<ByteBuf> {
    private final CompletableFuture<RawAnswer> over = new CompletableFuture<>();
    private final StringBuilder text = new StringBuilder();
    private final String enough;

    private Reader(String enough) {
      this.enough = enough;
    }

    private void end(boolean inOrder) {
      over.complete(new RawAnswer(text.toString(), inOrder));
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) {
      text.append(bytes.toString(StandardCharsets.ISO_8859_1));
      if (!enough.isEmpty() && text.indexOf(enough) >= 0) {
        end(false);
      }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
      if (event instanceof SslCloseCompletionEvent close && close.isSuccess()) {
        end(true);
      }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
      end(false);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      end(false);
    }
  }
}
