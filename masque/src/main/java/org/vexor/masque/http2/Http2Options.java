package org.vexor.masque.http2;

import org.vexor.base.MemoryBudget;

/// The local HTTP/2 settings.
///
/// @param extendedConnect whether a server offers Extended CONNECT
/// @param streams the maximum number of concurrent streams that a server allows its client to open
/// @param connectionWindowBytes the receive window of the connection
public record Http2Options(boolean extendedConnect, int streams, int connectionWindowBytes) {
  /// The maximum size of a header section.
  static final int MAX_HEADER_BYTES = 16 << 10;

  /// The largest receive window of a stream. Netty refills a window when half is used, so it allows
  /// 110 Mbit/s at a round-trip time of 300 ms.
  static final int MAX_WINDOW_BYTES = 8 << 20;

  /// The initial receive window of a stream.
  static final int STREAM_WINDOW_BYTES = 1 << 20;

  /// The client's defaults.
  public static final Http2Options CLIENT =
      new Http2Options(false, 0, connectionWindow(MemoryBudget.HEAP_BYTES / 2));

  /// The proxy's defaults, with Extended CONNECT. Its connections share the direct memory, whose
  /// limit is the heap's size.
  public static final Http2Options SERVER =
      new Http2Options(true, 100, connectionWindow(MemoryBudget.HEAP_BYTES / 8));

  /// As large as memory allows, so that up to 1,000 paused streams do not block the others. See
  /// [ReceiveWindows].
  private static int connectionWindow(long maxBytes) {
    return Math.clamp(maxBytes, 2 * MAX_WINDOW_BYTES, 2_000 * STREAM_WINDOW_BYTES);
  }

  /// Returns a copy with a different limit on concurrent streams.
  public Http2Options withStreams(int count) {
    return new Http2Options(extendedConnect, count, connectionWindowBytes);
  }
}
