package org.vexor.masque.http3;

import org.apiguardian.api.API;
import org.vexor.masque.datagram.EarlyLimits;

/// The local HTTP/3 settings.
///
/// @param datagrams whether to offer HTTP Datagrams in QUIC DATAGRAM frames; without them, payloads
///   are sent as capsules
/// @param extendedConnect whether a server offers Extended CONNECT
/// @param early the limits on buffering datagrams that arrive before their request
/// @param maxHeaderBytes the maximum size of a header section
@API(status = API.Status.STABLE)
public record Http3Options(
    boolean datagrams, boolean extendedConnect, EarlyLimits early, int maxHeaderBytes) {
  private static final int MAX_HEADER_BYTES = 16 << 10;

  /// The client's defaults, with datagrams.
  public static final Http3Options CLIENT =
      new Http3Options(true, false, EarlyLimits.DEFAULT, MAX_HEADER_BYTES);

  /// The proxy's defaults, with datagrams and Extended CONNECT.
  public static final Http3Options SERVER =
      new Http3Options(true, true, EarlyLimits.DEFAULT, MAX_HEADER_BYTES);

  public Http3Options withDatagrams(boolean offered) {
    return new Http3Options(offered, extendedConnect, early, maxHeaderBytes);
  }

  public Http3Options withExtendedConnect(boolean offered) {
    return new Http3Options(datagrams, offered, early, maxHeaderBytes);
  }

  /// Returns a copy with different limits on buffering datagrams that arrive before their request.
  public Http3Options withEarly(EarlyLimits limits) {
    return new Http3Options(datagrams, extendedConnect, limits, maxHeaderBytes);
  }
}
