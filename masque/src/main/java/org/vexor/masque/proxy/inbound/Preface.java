package org.vexor.masque.proxy.inbound;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.util.concurrent.Future;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;

/// Detects by the connection preface (RFC 9113 §3.4) whether a client that negotiated HTTP/2 really
/// uses it. Go's net/http offers `h2` to a proxy, and then sends an HTTP/1.1 CONNECT.
final class Preface extends ByteToMessageDecoder {
  private static final String BEGINNING = "PRI";

  private final Future<?> end;
  private final Runnable http2;
  private final Runnable http1;

  /// Runs `http2` or `http1` on the event loop, to install the handlers that then receive all
  /// bytes.
  ///
  /// @param patience the timeout for the first bytes
  Preface(Channel channel, Duration patience, Runnable http2, Runnable http1) {
    this.http2 = http2;
    this.http1 = http1;
    end = IdleWatch.end(channel, patience);
  }

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf bytes, List<Object> out) {
    if (bytes.readableBytes() < BEGINNING.length()) {
      return;
    }
    boolean _ = end.cancel(false);
    String said =
        bytes.toString(bytes.readerIndex(), BEGINNING.length(), StandardCharsets.ISO_8859_1);
    (said.equals(BEGINNING) ? http2 : http1).run();
    context.pipeline().remove(this);
  }
}
