package org.vexor.masque.http2;

import io.netty.channel.Channel;
import io.netty.handler.codec.http2.DefaultHttp2LocalFlowController;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2Exception;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

/// Sizes the receive windows of a connection. A stream's window doubles while it limits the
/// stream's rate. Confined to the event loop.
///
/// The connection's window bounds the memory. Half of it is for the initial windows of paused
/// streams, a quarter for growth, and the rest always remains for the streams that are read.
final class ReceiveWindows {
  /// Netty refills a window when no more than this share is left, unread bytes included.
  private static final float CONNECTION_REFILL_RATIO = 0.75f;

  /// A stream's window is refilled when half is used, so one that is the limit lasts for up to two
  /// round trips.
  private static final int ROUND_TRIPS = 3;

  private final Channel channel;
  private final Http2Connection state;
  private final LongSupplier clockNs;
  private final long startNs;
  private long roundTripNs;
  private int spareBytes;

  /// Enlarges the connection's window. Call it when the codec has sent its SETTINGS.
  ReceiveWindows(
      Channel channel, Http2Connection state, int connectionBytes, LongSupplier clockNs) {
    this.clockNs = clockNs;
    startNs = clockNs.getAsLong();
    this.channel = channel;
    this.state = state;
    spareBytes = connectionBytes / 4;
    var windows = (DefaultHttp2LocalFlowController) state.local().flowController();
    try {
      windows.windowUpdateRatio(state.connectionStream(), CONNECTION_REFILL_RATIO);
    } catch (Http2Exception e) {
      channel.pipeline().fireExceptionCaught(e);
    }
    enlarge(0, connectionBytes - windows.initialWindowSize(state.connectionStream()));
  }

  void onSettingsAcknowledged() {
    roundTripNs = clockNs.getAsLong() - startNs;
  }

  private void enlarge(int streamId, int bytes) {
    var stream = state.stream(streamId);
    try {
      if (stream != null && bytes > 0) {
        state.local().flowController().incrementWindowSize(stream, bytes);
      }
      channel.flush();
    } catch (Http2Exception e) {
      channel.pipeline().fireExceptionCaught(e);
    }
  }

  /// The window of one stream.
  final class Window {
    private final IntSupplier streamId;
    private int sizeBytes = Http2Options.STREAM_WINDOW_BYTES;
    private int borrowedBytes;
    private int readBytes;
    private long sinceNs = clockNs.getAsLong();

    /// @param streamId a client's stream has no ID until its request is sent
    Window(IntSupplier streamId) {
      this.streamId = streamId;
    }

    /// Records that the stream's listener has taken `bytes`.
    void onRead(int bytes) {
      readBytes += bytes;
      if (readBytes >= sizeBytes) {
        long nowNs = clockNs.getAsLong();
        int growth =
            Math.min(spareBytes, Math.min(sizeBytes, Http2Options.MAX_WINDOW_BYTES - sizeBytes));
        if (growth > 0 && nowNs - sinceNs < ROUND_TRIPS * roundTripNs) {
          spareBytes -= growth;
          borrowedBytes += growth;
          resize(sizeBytes + growth);
        }
        readBytes = 0;
        sinceNs = nowNs;
      }
    }

    /// Gives the maximum to a stream that never pauses, and so holds no memory.
    void maximize() {
      resize(Http2Options.MAX_WINDOW_BYTES);
    }

    private void resize(int bytes) {
      enlarge(streamId.getAsInt(), bytes - sizeBytes);
      sizeBytes = bytes;
    }

    void close() {
      spareBytes += borrowedBytes;
      borrowedBytes = 0;
    }
  }
}
