package org.vexor.masque.internal;

import org.vexor.quic.EndpointOptions;

/// The congestion control of the client's and the proxy's QUIC connections.
public final class TunnelCongestion {
  /// quiche's BBR never shrinks below its initial window. On a LAN, twice the bandwidth-delay
  /// product does not cover the delays of the event loops. With 64 packets, a download starves TCP
  /// on a link of 10 Mbit/s and 20 ms.
  private static final int MIN_WINDOW_PACKETS = 32;

  private TunnelCongestion() {}

  public static EndpointOptions applyTo(EndpointOptions options) {
    return options
        .withCongestionControl(EndpointOptions.CongestionControl.BBR)
        .withInitialWindow(MIN_WINDOW_PACKETS)
        .withHystart(false);
  }
}
