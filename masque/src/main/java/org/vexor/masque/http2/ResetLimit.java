package org.vexor.masque.http2;

import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.DefaultHttp2GoAwayFrame;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2FrameLogger;
import io.netty.handler.logging.LogLevel;
import java.util.concurrent.TimeUnit;

/// Closes a server's connection in a flood of RST_STREAM frames, whether the client sends or
/// provokes them. It replaces Netty's limits, which cannot change; only a frame logger sees all of
/// those frames. Confined to the connection's event loop.
final class ResetLimit extends Http2FrameLogger {
  private static final long WINDOW_NS = TimeUnit.SECONDS.toNanos(10);

  /// For a client that has not been granted a tunnel, and so may be unauthenticated.
  private static final int MAX_RESETS_WITHOUT_TUNNEL = 2_000;

  /// Each refused or cancelled tunnel is a reset.
  private static final int MAX_RESETS = 50_000;

  private int limit = MAX_RESETS_WITHOUT_TUNNEL;
  private int resets;
  private long windowStartNs = System.nanoTime();

  ResetLimit() {
    super(LogLevel.TRACE);
  }

  void onTunnelGranted() {
    limit = MAX_RESETS;
  }

  @Override
  public boolean isEnabled() {
    return false;
  }

  @Override
  public void logRstStream(
      Direction direction, ChannelHandlerContext codec, int streamId, long errorCode) {
    boolean isError =
        errorCode != Http2Error.NO_ERROR.code() && errorCode != Http2Error.CANCEL.code();
    if (direction == Direction.OUTBOUND && !isError) {
      return;
    }
    long nowNs = System.nanoTime();
    if (nowNs - windowStartNs >= WINDOW_NS) {
      windowStartNs = nowNs;
      resets = 0;
    }
    if (resets++ == limit) {
      codec.executor().execute(() -> close(codec));
    }
  }

  private static void close(ChannelHandlerContext codec) {
    var _ =
        codec.channel().writeAndFlush(new DefaultHttp2GoAwayFrame(Http2Error.ENHANCE_YOUR_CALM));
    // Past the codec, which would wait for the open streams.
    var _ = codec.close();
  }
}
