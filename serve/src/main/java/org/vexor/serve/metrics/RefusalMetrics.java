package org.vexor.serve.metrics;

import java.util.Map;
import org.vexor.serve.http.Refusals;

/// Exports how many requests and connections an HTTP server has refused, with one sample for each
/// limit.
final class RefusalMetrics {
  private RefusalMetrics() {}

  /// Formats the refusal counts of the server that serves the metrics and the dashboard.
  static String ofHttp(Refusals refusals) {
    var out = new Exposition();
    write(out, "vexor_http_refusals_total", "this HTTP port", refusals);
    return out.text();
  }

  static void writeRpc(Exposition out, Refusals refusals) {
    write(out, "vexor_rpc_refusals_total", "the JSON-RPC proxy", refusals);
  }

  private static void write(Exposition out, String name, String server, Refusals refusals) {
    out.counter(name, "Requests refused and connections closed by " + server + ", by limit");
    for (Refusals.Limit limit : Refusals.Limit.values()) {
      out.sample(name, refusals.count(limit), Map.of("limit", limit.label()));
    }
  }
}
