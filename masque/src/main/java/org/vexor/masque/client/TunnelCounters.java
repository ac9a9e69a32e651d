package org.vexor.masque.client;

import java.util.Map;
import org.apiguardian.api.API;
import org.vexor.masque.http.FlowDrop;

/// A snapshot of a tunnel's payload counters. While no payload is being processed or waiting for a
/// congested connection, `offered` equals `sent` plus `queued` plus the number of dropped outbound
/// payloads.
///
/// @param offered payloads passed to [UdpTunnel#send]
/// @param sent payloads passed to the connection
/// @param capsulesSent those of the `sent` payloads that were sent as capsules rather than QUIC
///   datagrams
/// @param received payloads delivered to the listener
/// @param queued payloads waiting in the tunnel's queue
/// @param queueFull payloads dropped because the tunnel's queue was full
/// @param notOpen payloads dropped because the tunnel was closed, or because it was waiting to open
///   and had already queued [ClientOptions#initialQueue] payloads
/// @param flow payloads dropped by the request stream that carries the tunnel, by reason
/// @param opened the number of times that the tunnel has opened
@API(status = API.Status.STABLE)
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
