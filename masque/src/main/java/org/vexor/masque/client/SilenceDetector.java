package org.vexor.masque.client;

import java.util.concurrent.TimeUnit;

/// Detects that a UDP tunnel has stopped getting responses, as after a NAT has lost the mapping of
/// its HTTP/1.1 connection. That protocol has no PING, and TCP retransmits for 15 minutes. A flow
/// that has never had a response may be one-way, and is not reported. Not thread-safe.
final class SilenceDetector {
  /// How long datagrams may go unanswered. A longer pause between two of them restarts the count.
  private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(12);

  private long lastReceived;
  private long firstSentNs;
  private long lastSentNs;

  /// Records that datagrams were sent, and returns whether the connection should be replaced.
  ///
  /// @param received the number of datagrams that have arrived on this connection
  boolean onSent(long received, long nowNs) {
    if (received != lastReceived || nowNs - lastSentNs > TIMEOUT_NS) {
      lastReceived = received;
      firstSentNs = nowNs;
    }
    lastSentNs = nowNs;
    return received > 0 && nowNs - firstSentNs > TIMEOUT_NS;
  }
}
