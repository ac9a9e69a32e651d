package org.vexor.node.settings;

import static java.util.Map.entry;

import java.util.Locale;
import java.util.Map;
import java.util.Optional;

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

  private static final String SHREDSTREAM_STEP =
      "shredstream:// sources were removed in 0.8.0: delete it, and use a udp:// source";

  /// The upgrade step for each key whose feature is gone.
  private static final Map<String, String> REMOVED =
      Map.of(
          "shredstream_key",
          SHREDSTREAM_STEP,
          "shredstream_bind",
          SHREDSTREAM_STEP,
          "grpc_legacy_status_codes",
          "it was removed in 0.8.0: delete it, and handle FAILED_PRECONDITION in your Yellowstone clients",
          "v1",
          "it was removed in 0.8.0: delete it, since version 1 transactions are always accepted");

  private FormerKeys() {}

  /// Maps the renamed keys of a table to their current names.
  static Map<String, String> renamedIn(String table) {
    return RENAMED.getOrDefault(table, Map.of());
  }

  /// Returns the end of the error message for a removed key, given in either case.
  static Optional<String> removalHint(String key) {
    return Optional.ofNullable(REMOVED.get(key.toLowerCase(Locale.ROOT))).map(step -> "; " + step);
  }
}
