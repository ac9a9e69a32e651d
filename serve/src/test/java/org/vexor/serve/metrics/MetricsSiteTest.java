package org.vexor.serve.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.vexor.runtime.health.Problem;
import org.vexor.serve.http.HttpPort;
import org.vexor.serve.http.HttpSite;

final class MetricsSiteTest {
  private static HttpResponse<String> get(HttpPort port, String path) throws Exception {
    try (HttpClient client = HttpClient.newHttpClient()) {
      URI uri = URI.create("http://127.0.0.1:" + port.address().getPort() + path);
      return client.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
    }
  }

  @Test
  void servesMetricsAndHealthChecks() throws Exception {
    var notReadyReason = new AtomicReference<>(Optional.<Problem>empty());
    HttpSite site = MetricsSite.addRoutes(new HttpSite(), () -> "x 1\n", notReadyReason::get);
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    try (var port = HttpPort.start(site, address)) {
      HttpResponse<String> metricsResponse = get(port, "/metrics");
      assertEquals(200, metricsResponse.statusCode());
      assertTrue(
          metricsResponse.body().startsWith("x 1\n# HELP vexor_http_refusals_total "),
          metricsResponse.body());
      assertEquals(
          "text/plain; version=0.0.4",
          metricsResponse.headers().firstValue("Content-Type").orElse(""));
      assertEquals(200, get(port, "/readyz").statusCode());
      notReadyReason.set(Optional.of(Problem.of("nobody sends shreds")));
      HttpResponse<String> notReadyResponse = get(port, "/readyz");
      assertEquals(503, notReadyResponse.statusCode());
      assertEquals("nobody sends shreds\n", notReadyResponse.body());
      assertEquals(503, get(port, "/readyz?draining=404").statusCode());
      notReadyReason.set(Optional.of(Problem.of(Problem.DRAINING.reason())));
      assertEquals(503, get(port, "/readyz?draining=404").statusCode());
      notReadyReason.set(Optional.of(Problem.DRAINING));
      assertEquals(503, get(port, "/readyz").statusCode());
      assertEquals(404, get(port, "/readyz?draining=404").statusCode());
      assertEquals(200, get(port, "/livez").statusCode());
      assertEquals(404, get(port, "/else").statusCode());
    }
  }

  @Test
  void exportsProcessMetrics() {
    String text = Exposition.of(new ProcessMetrics());
    assertTrue(text.matches("(?s).*\nprocess_open_fds [1-9].*"), text);
  }

  @Test
  void writesThePrometheusTextFormat() {
    MetricsSource source =
        out -> {
          out.counter("a_total", "things").add(3);
          out.gauge("b", "more").add(5, "why", "a \"b\" \\ c\nd");
        };
    assertEquals(
        """
        # HELP a_total things
        # TYPE a_total counter
        a_total 3
        # HELP b more
        # TYPE b gauge
        b{why="a \\"b\\" \\\\ c\\nd"} 5
        """,
        Exposition.of(source));
  }
}
