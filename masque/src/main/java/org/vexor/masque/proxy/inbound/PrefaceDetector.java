package org.vexor.masque.proxy.inbound;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.util.concurrent.Future;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;

/// Checks whether a client that negotiated HTTP/2 through ALPN really uses it, by looking for the
/// connection preface (RFC 9113 §3.4). This is needed because Go's net/http offers `h2` to a proxy,
/// and then sends an HTTP/1.1 CONNECT.
final class PrefaceDetector extends ByteToMessageDecoder {
  private static final String PREFACE_START = "PRI";

  private final Future<?> timeoutTask;
  private final Runnable installHttp2;
  private final Runnable installHttp1;

  /// Creates a detector that runs either `installHttp2` or `installHttp1` on the event loop. The
  /// handlers that the chosen task installs then receive all bytes, including those already read.
  ///
  /// @param timeout how long to wait for the first bytes before closing the channel
  PrefaceDetector(Channel channel, Duration timeout, Runnable installHttp2, Runnable installHttp1) {
    this.installHttp2 = installHttp2;
    this.installHttp1 = installHttp1;
    timeoutTask = IdleTimeouts.closeAfter(channel, timeout);
  }

  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf bytes, List<Object> out) {
    if (bytes.readableBytes() < PREFACE_START.length()) {
      return;
    }
    boolean _ = timeoutTask.cancel(false);
    String firstBytes =
        bytes.toString(bytes.readerIndex(), PREFACE_START.length(), StandardCharsets.ISO_8859_1);
    (firstBytes.equals(PREFACE_START) ? installHttp2 : installHttp1).run();
    context.pipeline().remove(this);
  }
}
