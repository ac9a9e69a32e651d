package org.vexor.serve.metrics;

import static org.vexor.serve.metrics.Metric.counter;
import static org.vexor.serve.metrics.Metric.gauge;

import java.util.List;

/// Declares the metrics of `vexor proxy` and `vexor tunnel`. An upper-case suffix, such as
/// `REASON`, is a placeholder for any text; see [Metric].
final class MasqueCatalog {
  static final List<Metric> PROXY =
      List.of(
          counter("requests_abandoned", "Requests that the client cancelled before the response"),
          counter("requests_VERSION", "Requests by HTTP version"),
          gauge("tunnels_udp_now", "Open UDP tunnels"),
          gauge("tunnels_tcp_now", "Open TCP tunnels"),
          gauge("tunnels_ip_now", "Open IP tunnels"),
          gauge("tunnels_bind_now", "Open bound UDP ports"),
          counter("tunnels_ended_by_target", "Tunnels that the target closed"),
          counter("tunnels_ended_idle", "Tunnels closed after the idle timeout"),
          counter("tunnels_KIND", "Tunnels granted: udp, tcp, ip or bind"),
          gauge("clients_now", "Clients with an open tunnel"),
          counter("clients_http3_lost", "HTTP/3 clients that stopped responding"),
          gauge("connections_http3_now", "Open QUIC connections"),
          gauge("connections_tcp_now", "Open TCP connections"),
          counter("connections_tcp_refused", "TCP connections refused at a limit"),
          counter("handshakes_tcp_failed", "Failed TLS handshakes over TCP"),
          gauge("udp_sockets_now", "Open UDP sockets to targets"),
          counter("refused_REASON", "Requests refused"),
          counter("datagrams_from_clients", "Datagrams received from clients"),
          counter("datagrams_to_clients", "Datagrams sent to clients"),
          counter("datagrams_from_targets", "Datagrams received from targets"),
          counter("datagrams_to_targets", "Datagrams sent to targets"),
          counter("bytes_from_clients", "UDP payload bytes received from clients"),
          counter("bytes_to_clients", "UDP payload bytes sent to clients"),
          counter("capsules_to_clients", "Datagrams sent to clients as capsules on a stream"),
          counter("packets_from_clients", "IP packets received from clients"),
          counter("packets_to_clients", "IP packets sent to clients"),
          counter("packet_bytes_from_clients", "Bytes of IP packets received from clients"),
          counter("packet_bytes_to_clients", "Bytes of IP packets sent to clients"),
          counter("tcp_bytes_to_targets", "TCP bytes sent to targets"),
          counter("tcp_bytes_to_clients", "TCP bytes sent to clients"),
          counter("dropped_REASON", "Datagrams or IP packets dropped"));

  static final List<Metric> TUNNEL =
      List.of(
          counter("tunnels_opened", "Tunnels opened"),
          gauge("tunnels_now", "Open tunnels"),
          counter("payloads_out", "Datagrams sent into tunnels"),
          counter("payloads_in", "Datagrams received from tunnels"),
          counter(
              "dropped_no_tunnel_left",
              "Datagrams of new flows dropped because all tunnels were in use"),
          counter("tunnels_evicted", "Tunnels closed to admit a new one at the limit"),
          counter("tunnels_evicted_early", "Tunnels evicted before their first response"),
          counter("dropped_out", "Datagrams dropped on the way into a tunnel"),
          counter("dropped_in", "Datagrams dropped on the way to the application"),
          counter("dropped_REASON", "Datagrams dropped for another reason"),
          counter("connections_opened", "Connections accepted from applications"),
          gauge("connections_now", "Open connections from applications"),
          counter("connections_refused", "Connections refused at the limit"),
          counter("log_ins_refused", "Failed authentications of applications"),
          counter("requests_failed", "Requests of applications that failed"),
          counter("packets_out", "IP packets sent into the tunnel"),
          counter("packets_in", "IP packets received from the tunnel"),
          counter("packets_dropped", "IP packets dropped"),
          counter("refused_by_kernel", "IP packets that the TUN device rejected"));

  private MasqueCatalog() {}
}
