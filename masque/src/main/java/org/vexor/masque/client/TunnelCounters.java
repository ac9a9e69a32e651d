package org.vexor.masque.client;

import java.util.Map;
import org.vexor.masque.http.FlowDrop;

/// A snapshot of a tunnel's payload counters. At rest, `offered` equals `sent` plus `queued` plus
/// the outbound drops.
///
/// @param offered passed to [UdpTunnel#send]
/// @param sent passed to the connection
/// @param capsulesSent the part of `sent` that used capsules
/// @param received delivered to the listener
/// @param queued waiting in the tunnel's queue
/// @param queueFull dropped because that queue was full
/// @param notOpen dropped because the tunnel was closed, or not yet open with its initial queue
///   full
/// @param flow dropped on the connection, by reason
/// @param opened how often the tunnel has opened
public record TunnelCounters(
    long offered,
    long sent,
    long capsulesSent,
    long received,
    long queued,
    long queueFull,
    long notOpen,
    Map<FlowDrop, Long> flow,
    long opened) {
  public TunnelCounters {
    flow = Map.copyOf(flow);
  }

  /// Payloads dropped for any reason, in either direction.
  public long dropped() {
    return queueFull + notOpen + flow.values().stream().mapToLong(Long::longValue).sum();
  }
}
