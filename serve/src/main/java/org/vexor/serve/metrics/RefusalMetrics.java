package org.vexor.serve.metrics;

import org.vexor.serve.http.Refusals;

/// How many requests and connections an HTTP server has refused, with one sample for each limit.
public record RefusalMetrics(String name, String server, Refusals refusals)
    implements MetricsSource {
  /// For the server of the metrics and the dashboard.
  static RefusalMetrics ofHttp(Refusals refusals) {
    return new RefusalMetrics("vexor_http_refusals_total", "this HTTP port", refusals);
  }

  public static RefusalMetrics ofRpc(Refusals refusals) {
    return new RefusalMetrics("vexor_rpc_refusals_total", "the JSON-RPC proxy", refusals);
  }

  @Override
  public void write(Exposition out) {
    var family =
        out.counter(name, "Requests refused and connections closed by " + server + ", by limit");
    for (Refusals.Limit limit : Refusals.Limit.values()) {
      family.add(refusals.count(limit), "limit", limit.label());
    }
  }
}
