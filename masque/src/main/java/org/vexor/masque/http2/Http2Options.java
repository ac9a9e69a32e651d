package org.vexor.masque.http2;

import org.apiguardian.api.API;

/// The local HTTP/2 settings.
///
/// @param extendedConnect whether a server offers Extended CONNECT
/// @param streams the maximum number of concurrent streams that a server allows its client to open
/// @param streamWindowBytes the receive window of each stream
/// @param connectionWindowBytes the receive window of the connection
/// @param maxHeaderBytes the maximum size of a header section
@API(status = API.Status.INTERNAL)
public record Http2Options(
    boolean extendedConnect,
    int streams,
    int streamWindowBytes,
    int connectionWindowBytes,
    int maxHeaderBytes) {
  private static final int MAX_HEADER_BYTES = 16 << 10;

  /// The client's defaults. The 1 MiB stream window allows 100 Mbit/s at a round-trip time of 80
  /// ms.
  public static final Http2Options CLIENT =
      new Http2Options(false, 0, 1 << 20, 4 << 20, MAX_HEADER_BYTES);

  /// The proxy's defaults, with Extended CONNECT.
  public static final Http2Options SERVER =
      new Http2Options(true, 100, 1 << 20, 4 << 20, MAX_HEADER_BYTES);

  public Http2Options withExtendedConnect(boolean offered) {
    return new Http2Options(
        offered, streams, streamWindowBytes, connectionWindowBytes, maxHeaderBytes);
  }

  /// Returns a copy with a different limit on concurrent streams.
  public Http2Options withStreams(int count) {
    return new Http2Options(
        extendedConnect, count, streamWindowBytes, connectionWindowBytes, maxHeaderBytes);
  }
}
