package org.vexor.serve.metrics;

import java.util.Optional;
import java.util.function.Supplier;
import org.vexor.runtime.health.Problem;
import org.vexor.serve.http.HttpCall;
import org.vexor.serve.http.HttpSite;
import org.vexor.serve.http.ServerResponse;

/// The monitoring routes: `/metrics` for Prometheus, `/livez` for liveness and `/readyz` for
/// readiness. While the program is not ready, `/readyz` responds with status 503 and the reason.
public final class MetricsSite {
  private static final String TEXT = "text/plain; charset=utf-8";

  private MetricsSite() {}

  /// Adds the routes to `site` and returns it.
  ///
  /// @param metrics supplies the Prometheus text; called for each request to `/metrics`
  /// @param problem why the program is not ready; empty if it is ready
  public static HttpSite addRoutes(
      HttpSite site, Supplier<String> metrics, Supplier<Optional<Problem>> problem) {
    addReadiness(site, "/readyz", problem);
    return site.get(
            "/metrics",
            _ ->
                ServerResponse.of(
                    "text/plain; version=0.0.4",
                    metrics.get() + Exposition.of(RefusalMetrics.ofHttp(site.refusals()))))
        .get("/livez", _ -> ServerResponse.of(TEXT, "ok\n"));
  }

  /// Adds a route that responds with status 503 and the reason while there is one. With the query
  /// `draining=404`, a program that is shutting down responds with 404, on which HAProxy keeps the
  /// open connections.
  public static void addReadiness(HttpSite site, String path, Supplier<Optional<Problem>> problem) {
    var _ =
        site.get(
            path,
            call ->
                problem
                    .get()
                    .map(reason -> notReady(call, reason))
                    .orElseGet(() -> ServerResponse.of(TEXT, "ok\n")));
  }

  private static ServerResponse notReady(HttpCall call, Problem problem) {
    boolean drains = problem.kind() == Problem.Kind.DRAINING && call.query().equals("draining=404");
    return ServerResponse.of(TEXT, problem.reason() + "\n").withStatus(drains ? 404 : 503);
  }
}
