package org.vexor.gateway.proxy;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.function.ToLongFunction;
import org.vexor.base.Metrics;
import org.vexor.masque.http.FlowCounters;
import org.vexor.masque.http.FlowDrop;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.ip.proxy.IpCounters;
import org.vexor.masque.ip.proxy.IpDrop;
import org.vexor.masque.proxy.MasqueProxy;
import org.vexor.masque.proxy.outbound.LoopSockets;
import org.vexor.masque.proxy.request.RefusalReason;
import org.vexor.masque.proxy.tunnel.ProxyCounters;
import org.vexor.masque.proxy.tunnel.TunnelDrop;
import org.vexor.masque.proxy.tunnel.TunnelKind;
import org.vexor.packet.DropReason;
import org.vexor.packet.TrafficCounters;
import org.vexor.quic.CloseReason;

/// A proxy's counters by name, for metrics and JSON. Thread-safe.
public final class ProxyStatistics {
  /// The traffic from and to clients, and the open tunnels. Bytes and tunnels are summed over all
  /// kinds of tunnel.
  public record Totals(
      long datagramsIn, long bytesIn, long datagramsOut, long bytesOut, long tunnels) {}

  private ProxyStatistics() {}

  public static Totals totals(MasqueProxy proxy) {
    ProxyCounters counters = proxy.counters();
    Optional<IpCounters> packets = proxy.ip().map(ip -> ip.counters());
    return new Totals(
        sum(proxy, FlowCounters::received),
        sum(proxy, FlowCounters::receivedBytes)
            + counters.tcpBytesToTargets()
            + packets.map(IpCounters::fromClientsBytes).orElse(0L),
        sum(proxy, FlowCounters::sent),
        sum(proxy, FlowCounters::sentBytes)
            + counters.tcpBytesToClients()
            + packets.map(IpCounters::toClientsBytes).orElse(0L),
        Arrays.stream(TunnelKind.values()).mapToLong(counters::open).sum());
  }

  /// All counters; the names of gauges end in `_now`. Error counters are omitted while they are
  /// zero.
  public static Metrics of(MasqueProxy proxy) {
    var metrics = new Metrics();
    ProxyCounters counters = proxy.counters();
    for (HttpVersion version : HttpVersion.values()) {
      metrics.counter(
          "requests_" + lowerCase(version), "Requests by HTTP version", counters.requests(version));
    }
    metrics.counter("tunnels_udp", "UDP tunnels granted", counters.granted(TunnelKind.UDP));
    metrics.gauge("tunnels_udp_now", "Open UDP tunnels", counters.open(TunnelKind.UDP));
    metrics.counter("tunnels_tcp", "TCP tunnels granted", counters.granted(TunnelKind.TCP));
    metrics.gauge("tunnels_tcp_now", "Open TCP tunnels", counters.open(TunnelKind.TCP));
    metrics.counter("tunnels_bind", "Bound UDP ports granted", counters.granted(TunnelKind.BIND));
    metrics.gauge("tunnels_bind_now", "Open bound UDP ports", counters.open(TunnelKind.BIND));
    metrics.gauge(
        "clients_now", "Clients with an open tunnel", proxy.admission().quotas().clients());
    metrics.gauge("connections_http3_now", "Open QUIC connections", proxy.connections());
    proxy
        .quic()
        .ifPresent(
            quic ->
                metrics.counterIfPositive(
                    "clients_http3_lost",
                    "HTTP/3 clients that stopped responding",
                    quic.counters().ended(CloseReason.Kind.PEER_GONE)));
    proxy
        .streams()
        .ifPresent(
            tcp -> {
              metrics.gauge("connections_tcp_now", "Open TCP connections", tcp.connections());
              metrics.counterIfPositive(
                  "connections_tcp_refused",
                  "TCP connections refused at a limit",
                  tcp.refusedConnections());
              metrics.counterIfPositive(
                  "handshakes_tcp_failed",
                  "Failed TLS handshakes over TCP",
                  tcp.failedHandshakes());
            });
    metrics.gauge("udp_sockets_now", "Open UDP sockets to targets", proxy.sockets().openSockets());
    for (RefusalReason reason : RefusalReason.values()) {
      metrics.counterIfPositive(
          "refused_" + reason.label(), "Requests refused", counters.refused(reason));
    }
    metrics.counter(
        "requests_abandoned",
        "Requests that the client cancelled before the response",
        counters.abandonedRequests());
    metrics.counter(
        "tunnels_ended_by_target", "Tunnels that the target closed", counters.targetFailures());
    metrics.counter(
        "tunnels_ended_idle", "Tunnels closed after the idle timeout", counters.idleTimeouts());
    datagrams(metrics, proxy);
    proxy.ip().ifPresent(ip -> packets(metrics, ip.counters()));
    metrics.counter(
        "tcp_bytes_to_targets", "TCP bytes sent to targets", counters.tcpBytesToTargets());
    metrics.counter(
        "tcp_bytes_to_clients", "TCP bytes sent to clients", counters.tcpBytesToClients());
    return metrics;
  }

  private static void datagrams(Metrics metrics, MasqueProxy proxy) {
    metrics.counter(
        "datagrams_from_clients",
        "Datagrams received from clients",
        sum(proxy, FlowCounters::received));
    metrics.counter(
        "bytes_from_clients",
        "UDP payload bytes received from clients",
        sum(proxy, FlowCounters::receivedBytes));
    metrics.counter(
        "datagrams_to_clients", "Datagrams sent to clients", sum(proxy, FlowCounters::sent));
    metrics.counter(
        "bytes_to_clients",
        "UDP payload bytes sent to clients",
        sum(proxy, FlowCounters::sentBytes));
    metrics.counter(
        "capsules_to_clients",
        "Datagrams sent to clients as capsules on a stream",
        sum(proxy, FlowCounters::capsulesSent));
    TrafficCounters targets =
        TrafficCounters.sumOf(
            proxy.sockets().all().stream().map(LoopSockets::targetTraffic).toList());
    metrics.counter("datagrams_to_targets", "Datagrams sent to targets", targets.sent());
    metrics.counter(
        "datagrams_from_targets", "Datagrams received from targets", targets.received());
    for (TunnelDrop reason : TunnelDrop.values()) {
      metrics.counterIfPositive(
          "dropped_" + reason.label(),
          "Datagrams dropped by a tunnel",
          proxy.counters().dropped(reason));
    }
    for (FlowDrop reason : FlowDrop.values()) {
      long lost = sum(proxy, flows -> flows.total(reason));
      metrics.counterIfPositive(
          "dropped_client_" + lowerCase(reason), "Datagrams dropped on the client side", lost);
    }
    for (DropReason reason : DropReason.values()) {
      metrics.counterIfPositive(
          "dropped_target_" + lowerCase(reason),
          "Datagrams dropped on the target side",
          targets.dropped(reason));
    }
    metrics.counterIfPositive(
        "dropped_between_loops",
        "Datagrams dropped between event loops",
        proxy.sockets().handOverDrops());
  }

  private static void packets(Metrics metrics, IpCounters counters) {
    metrics.counter("tunnels_ip", "IP tunnels granted", counters.opened());
    metrics.gauge("tunnels_ip_now", "Open IP tunnels", counters.open());
    metrics.counter(
        "packets_from_clients", "IP packets received from clients", counters.fromClients());
    metrics.counter(
        "packet_bytes_from_clients",
        "Bytes of IP packets received from clients",
        counters.fromClientsBytes());
    metrics.counter("packets_to_clients", "IP packets sent to clients", counters.toClients());
    metrics.counter(
        "packet_bytes_to_clients",
        "Bytes of IP packets sent to clients",
        counters.toClientsBytes());
    for (IpDrop reason : IpDrop.values()) {
      metrics.counterIfPositive(
          "dropped_packet_" + reason.label(), "IP packets dropped", counters.dropped(reason));
    }
  }

  static long sum(MasqueProxy proxy, ToLongFunction<FlowCounters> counter) {
    return proxy.sockets().flows().stream().mapToLong(counter).sum();
  }

  private static String lowerCase(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT);
  }
}
