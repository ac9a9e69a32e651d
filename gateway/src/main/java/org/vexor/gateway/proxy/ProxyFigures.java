package org.vexor.gateway.proxy;

import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.vexor.masque.http.FlowCounters;
import org.vexor.masque.http.FlowDrop;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.ip.proxy.IpCounters;
import org.vexor.masque.ip.proxy.IpDrop;
import org.vexor.masque.proxy.MasqueProxy;
import org.vexor.masque.proxy.outbound.LoopSockets;
import org.vexor.masque.proxy.request.RefusalReason;
import org.vexor.masque.proxy.request.Wanted.Transport;
import org.vexor.masque.proxy.tunnel.ProxyCounters;
import org.vexor.masque.proxy.tunnel.TunnelDrop;
import org.vexor.masque.proxy.tunnel.TunnelKind;
import org.vexor.packet.DropReason;
import org.vexor.packet.TrafficCounters;
import org.vexor.quic.CloseReason;

/// A proxy's counters by name, for metrics and JSON. Thread-safe.
public final class ProxyFigures {
  private ProxyFigures() {}

  /// All counters; the names of gauges end in `_now`. Error counters are omitted while they are
  /// zero.
  public static Map<String, Number> of(MasqueProxy proxy) {
    var figures = new LinkedHashMap<String, Number>();
    ProxyCounters counters = proxy.counters();
    for (HttpVersion version : HttpVersion.values()) {
      figures.put("requests_" + lowerCase(version), counters.requests(version));
    }
    for (Transport transport : Transport.values()) {
      figures.put("tunnels_" + lowerCase(transport), counters.granted(transport));
      figures.put("tunnels_" + lowerCase(transport) + "_now", counters.open(transport));
    }
    figures.put("tunnels_bind", counters.granted(TunnelKind.BIND));
    figures.put("tunnels_bind_now", counters.open(TunnelKind.BIND));
    figures.put("clients_now", proxy.gate().ledger().clients());
    figures.put("connections_http3_now", proxy.connections());
    proxy
        .quic()
        .ifPresent(
            quic ->
                putIfPositive(
                    figures,
                    "clients_http3_lost",
                    quic.counters().ended(CloseReason.Kind.PEER_GONE)));
    proxy
        .streams()
        .ifPresent(
            tcp -> {
              figures.put("connections_tcp_now", tcp.connections());
              putIfPositive(figures, "connections_tcp_refused", tcp.refusedConnections());
              putIfPositive(figures, "handshakes_tcp_failed", tcp.failedHandshakes());
            });
    figures.put("udp_sockets_now", proxy.sockets().openSockets());
    for (RefusalReason reason : RefusalReason.values()) {
      putIfPositive(figures, "refused_" + reason.word(), counters.refused(reason));
    }
    figures.put("requests_abandoned", counters.abandonedRequests());
    figures.put("tunnels_ended_by_target", counters.endedByTarget());
    figures.put("tunnels_ended_idle", counters.endedAsIdle());
    datagrams(figures, proxy);
    proxy.ip().ifPresent(ip -> packets(figures, ip.counters()));
    figures.put("tcp_bytes_to_targets", counters.tcpBytesToTargets());
    figures.put("tcp_bytes_to_clients", counters.tcpBytesToClients());
    return figures;
  }

  private static void datagrams(Map<String, Number> figures, MasqueProxy proxy) {
    long fromClients = 0;
    long fromClientsBytes = 0;
    long toClients = 0;
    long toClientsBytes = 0;
    long capsules = 0;
    for (FlowCounters flows : proxy.sockets().flows()) {
      fromClients += flows.received();
      fromClientsBytes += flows.receivedBytes();
      toClients += flows.sent();
      toClientsBytes += flows.sentBytes();
      capsules += flows.capsulesSent();
    }
    figures.put("datagrams_from_clients", fromClients);
    figures.put("bytes_from_clients", fromClientsBytes);
    figures.put("datagrams_to_clients", toClients);
    figures.put("bytes_to_clients", toClientsBytes);
    figures.put("capsules_to_clients", capsules);
    TrafficCounters targets =
        TrafficCounters.sumOf(
            proxy.sockets().all().stream().map(LoopSockets::targetTraffic).toList());
    figures.put("datagrams_to_targets", targets.sent());
    figures.put("datagrams_from_targets", targets.received());
    for (TunnelDrop reason : TunnelDrop.values()) {
      putIfPositive(figures, "dropped_" + reason.word(), proxy.counters().dropped(reason));
    }
    for (FlowDrop reason : FlowDrop.values()) {
      long lost = proxy.sockets().flows().stream().mapToLong(each -> each.total(reason)).sum();
      putIfPositive(figures, "dropped_client_" + lowerCase(reason), lost);
    }
    for (DropReason reason : DropReason.values()) {
      putIfPositive(figures, "dropped_target_" + lowerCase(reason), targets.dropped(reason));
    }
    putIfPositive(figures, "dropped_between_loops", proxy.sockets().handOverDrops());
  }

  private static void packets(Map<String, Number> figures, IpCounters counters) {
    figures.put("tunnels_ip", counters.opened());
    figures.put("tunnels_ip_now", counters.open());
    figures.put("packets_from_clients", counters.fromClients());
    figures.put("packet_bytes_from_clients", counters.fromClientsBytes());
    figures.put("packets_to_clients", counters.toClients());
    figures.put("packet_bytes_to_clients", counters.toClientsBytes());
    for (IpDrop reason : IpDrop.values()) {
      putIfPositive(figures, "dropped_packet_" + reason.word(), counters.dropped(reason));
    }
  }

  private static void putIfPositive(Map<String, Number> figures, String name, long count) {
    if (count > 0) {
      figures.put(name, count);
    }
  }

  private static String lowerCase(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT);
  }
}
