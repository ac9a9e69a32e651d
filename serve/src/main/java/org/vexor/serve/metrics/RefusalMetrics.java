package org.vexor.serve.metrics;

import java.util.Map;
import org.vexor.serve.http.Refusals;

/// The refusals of an HTTP server, by limit.
final class RefusalMetrics {
  private RefusalMetrics() {}

  /// The refusals of the port that serves the metrics and the dashboard.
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
