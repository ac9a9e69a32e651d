package org.vexor.node.settings;

import static java.util.Map.entry;

import java.util.Map;
import java.util.TreeMap;

/// The keys that a stored `vexor.toml` may have, but that no option has. The same applies to their
/// environment variables.
final class FormerKeys {
  /// The current name of each renamed key, by table.
  private static final Map<String, Map<String, String>> RENAMED =
      Map.ofEntries(
          entry("run", Map.of("http", "metrics")),
          entry(
              "proxy",
              Map.of(
                  "http",
                  "metrics",
                  "name",
                  "cert_name",
                  "least_stake",
                  "min_stake",
                  "bind_address",
                  "bound_udp")),
          entry("localnet", Map.of("http", "metrics", "rpc", "rpc_port")),
          entry("doctor", Map.of("http", "http_versions")),
          entry("tunnel.ip", Map.of("http", "http_versions")),
          entry("tunnel.socks", Map.of("http", "http_versions")),
          entry("tunnel.transparent", Map.of("http", "http_versions")),
          entry("tunnel.udp", Map.of("http", "http_versions")),
          entry("spy", Map.of("bind", "gossip_bind")),
          entry("gossip.serve", Map.of("bind", "listen")),
          entry("tpu.serve", Map.of("bind", "listen")),
          entry("status", Map.of("status_socket", "socket")));

  private static final String NO_SHREDSTREAM = "shredstream:// sources were removed in 0.8.0";

  /// Why each removed key is ignored, by table. A key must not be listed if ignoring it would lose
  /// a source or a safeguard. A `shredstream://` source is refused as a value of `source`.
  private static final Map<String, Map<String, String>> IGNORED =
      Map.of(
          "run",
          Map.of(
              "shredstream_key",
              NO_SHREDSTREAM,
              "shredstream_bind",
              NO_SHREDSTREAM,
              "grpc_legacy_status_codes",
              "a Yellowstone client always gets FAILED_PRECONDITION if its reconnection could skip blocks"),
          "tpu.serve",
          Map.of("v1", "version 1 transactions are always accepted"));

  private FormerKeys() {}

  /// Maps the renamed keys of a table to their current names.
  static Map<String, String> renamedIn(String table) {
    return RENAMED.getOrDefault(table, Map.of());
  }

  /// Maps the removed keys of a table to the reason why they are ignored.
  static Map<String, String> ignoredIn(String table) {
    return new TreeMap<>(IGNORED.getOrDefault(table, Map.of()));
  }
}
