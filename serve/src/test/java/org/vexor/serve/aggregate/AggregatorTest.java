package org.vexor.serve.aggregate;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.node.TextNode;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.vexor.base.Metrics;
import org.vexor.base.net.HttpProxy;
import org.vexor.runtime.status.Components;
import org.vexor.serve.dashboard.MonitoringSources;
import org.vexor.serve.dashboard.PageFeed;
import org.vexor.serve.http.HttpPort;
import org.vexor.serve.metrics.ProxyMetrics;
import org.vexor.testkit.net.FreePorts;

final class AggregatorTest {
  private static final String REPORT_TOKEN = "fedcba9876543210";
  private static final String READ_TOKEN = "0123456789abcdef";

  private final HttpClient http = HttpClient.newHttpClient();
  private final PageFeed overview = new PageFeed("aggregate", "1.2.3", new Components());
  private final BlockingQueue<String> logLines = new LinkedBlockingQueue<>();
  private final HttpPort port;
  private final URI address;

  AggregatorTest() throws Exception {
    port = startAggregator(FreePorts.reserve());
    address = URI.create("http://127.0.0.1:" + port.address().getPort());
  }

  private HttpPort startAggregator(int bindPort) throws Exception {
    return HttpPort.start(
        new Aggregator(
                Optional.of(new TokenAuthenticator(REPORT_TOKEN, READ_TOKEN)),
                new NodeRegistry(Optional.empty(), (_, _) -> {}, System::nanoTime),
                overview)
            .site(),
        new InetSocketAddress(InetAddress.getLoopbackAddress(), bindPort));
  }

  @AfterEach
  void close() {
    http.shutdownNow();
    port.close();
    overview.close();
  }

  private Uplink startUplink(String name, String token, Optional<HttpProxy> proxy) {
    return startUplink(address, name, token, proxy);
  }

  private Uplink startUplink(URI url, String name, String token, Optional<HttpProxy> proxy) {
    var feed =
        new PageFeed("test", "1.2.3", new Components())
            .add("greeting", 1, () -> TextNode.valueOf("by " + name));
    var sources =
        new MonitoringSources(
            feed, new ProxyMetrics("proxy", () -> Metrics.of(Map.of("a", 3))), Optional::empty);
    return Uplink.start(
        new Uplink.Destination(url, name, Optional.of(token), proxy),
        sources,
        (_, line) -> logLines.add(line));
  }

  private Uplink startUplink(String name) {
    return startUplink(name, REPORT_TOKEN, Optional.empty());
  }

  private <T> HttpResponse<T> get(
      String path, String authorization, HttpResponse.BodyHandler<T> bodyHandler) throws Exception {
    return http.send(
        HttpRequest.newBuilder(address.resolve(path))
            .header("Authorization", authorization)
            .build(),
        bodyHandler);
  }

  /// Returns the first line of the event stream at `path` that satisfies `filter`, or an empty
  /// string if the stream ends first.
  private String awaitEvent(String path, Predicate<String> filter) throws Exception {
    try (Stream<String> events = get(path, "Bearer " + READ_TOKEN, BodyHandlers.ofLines()).body()) {
      return events.filter(filter).findFirst().orElse("");
    }
  }

  private String awaitLogLine(String text) throws InterruptedException {
    String line = "";
    while (line != null && !line.contains(text)) {
      line = logLines.poll(2, TimeUnit.MINUTES);
    }
    assertTrue(line != null, "no log line contains " + text);
    return line;
  }

  @Test
  void servesTheOverviewNodePagesAndMergedMetrics() throws Exception {
    try (var _ = startUplink("one");
        var _ = startUplink("other");
        var _ = startUplink("third")) {
      String overviewEvent =
          awaitEvent(
              "/events",
              line ->
                  Stream.of("one", "other", "third").allMatch(nodeName -> line.contains(nodeName)));
      assertTrue(overviewEvent.contains("\"live\":true"), overviewEvent);
      assertEquals(
          "data: \"by other\"", awaitEvent("/events?node=other", line -> line.contains("\"by ")));
      String metrics = "";
      while (!Stream.of("one", "other", "third")
          .map("vexor_proxy_a_total{node=\"%s\"} 3\n"::formatted)
          .allMatch(metrics::contains)) {
        metrics = get("/metrics", "Bearer " + READ_TOKEN, BodyHandlers.ofString()).body();
      }
      assertEquals(
          metrics.indexOf("# TYPE vexor_proxy_a_total"),
          metrics.lastIndexOf("# TYPE vexor_proxy_a_total"));
      assertTrue(metrics.contains("vexor_node_up{node=\"third\"} 1\n"), metrics);
      assertTrue(metrics.contains("\nprocess_open_fds{node=\"third\"} "), metrics);
    }
    String disconnectedEvent =
        awaitEvent("/events?node=one", line -> line.contains("\"live\":false"));
    assertTrue(disconnectedEvent.contains("\"name\":\"one\""), disconnectedEvent);
  }

  @Test
  void anUnknownNodeDoesNotGetTheOverview() throws Exception {
    assertEquals(
        "data: {\"name\":\"a\\nb\",\"unknown\":true}",
        awaitEvent("/events?node=a%0Ab", line -> line.startsWith("data: ")));
  }

  @Test
  void doesNotLogTheCredentialsOfARefusedUrl() throws Exception {
    URI url = URI.create("http://me:SECRET@" + address.getAuthority() + "/#fragment");
    try (var _ = startUplink(url, "one", REPORT_TOKEN, Optional.empty())) {
      String line = awaitLogLine("cannot report");
      assertTrue(line.contains("fragment") && !line.contains("SECRET"), line);
    }
  }

  @Test
  void requiresTheRightToken() throws Exception {
    try (var _ = startUplink("one", READ_TOKEN, Optional.empty())) {
      awaitLogLine("--report-token");
    }
    String basicCredentials =
        Base64.getEncoder().encodeToString(("me:" + READ_TOKEN).getBytes(UTF_8));
    for (String path : new String[] {"/", "/metrics", "/events", "/nodes"}) {
      HttpResponse<String> response = get(path, "Bearer guess", BodyHandlers.ofString());
      assertEquals(401, response.statusCode(), path);
      assertTrue(response.headers().firstValue("WWW-Authenticate").isPresent());
    }
    assertEquals(200, get("/", "Basic " + basicCredentials, BodyHandlers.ofString()).statusCode());
    assertEquals(
        401, get("/metrics", "Bearer " + REPORT_TOKEN, BodyHandlers.ofString()).statusCode());
    assertEquals(401, get("/", "Basic ?", BodyHandlers.ofString()).statusCode());
    assertEquals(200, get("/livez", "none", BodyHandlers.ofString()).statusCode());
  }

  @Test
  void aDuplicateNameDoesNotEvictTheFirstNode() throws Exception {
    try (var _ = startUplink("one")) {
      awaitLogLine("reporting to");
      try (var _ = startUplink("one")) {
        awaitLogLine("another node reports as one; set a unique --report-as NAME");
      }
      assertTrue(logLines.isEmpty(), logLines.toString());
    }
  }

  @Test
  void reconnectsWhenTheAggregatorRestarts() throws Exception {
    try (var _ = startUplink("one")) {
      awaitLogLine("reporting to");
      port.close();
      awaitLogLine("retrying");
      HttpPort restarted = startAggregator(port.address().getPort());
      try {
        awaitLogLine("reporting to");
      } finally {
        restarted.close();
      }
    }
  }

  @Test
  void connectsThroughAnHttpProxy() throws Exception {
    try (var proxy = new ConnectProxy();
        var _ =
            startUplink(
                "one",
                REPORT_TOKEN,
                Optional.of(HttpProxy.parse("127.0.0.1:" + proxy.address().getPort())))) {
      awaitLogLine("reporting to");
      assertEquals("CONNECT " + address.getAuthority() + " HTTP/1.1", proxy.requestLine());
    }
  }

  @Test
  void rejectsEmptyTokens() {
    assertThrows(IllegalArgumentException.class, () -> new TokenAuthenticator("", READ_TOKEN));
    assertThrows(IllegalArgumentException.class, () -> new TokenAuthenticator(REPORT_TOKEN, ""));
  }
}
