package org.vexor.node.cli.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.Writer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.vexor.node.cli.options.HttpOptions;
import org.vexor.node.cli.options.StatusOptions;
import org.vexor.runtime.status.Components;
import org.vexor.runtime.status.ConfigException;
import org.vexor.serve.aggregate.Aggregator;
import org.vexor.serve.aggregate.NodeRegistry;
import org.vexor.serve.aggregate.Uplink;
import org.vexor.serve.dashboard.MonitoringSources;
import org.vexor.serve.dashboard.PageFeed;
import org.vexor.serve.http.HttpPort;
import org.vexor.testkit.net.FreePorts;
import picocli.CommandLine;

@Timeout(120)
final class StartupMonitorTest {
  private static final String REASON = "waiting for the RPC node (--rpc): Connection refused";

  private final HttpClient http = HttpClient.newHttpClient();
  private final StartupMonitor startup = new StartupMonitor();

  @AfterEach
  void close() {
    startup.close();
    http.shutdownNow();
  }

  private void open(String... options) throws ConfigException {
    startup.setWaitReason(Optional.of(REASON));
    startup.open(
        CommandLine.populateCommand(new HttpOptions(), options),
        CommandLine.populateCommand(new StatusOptions(), "--status-socket=none"),
        new PrintWriter(Writer.nullWriter()));
  }

  private HttpResponse<Stream<String>> get(String url, String accept) throws Exception {
    return http.send(
        HttpRequest.newBuilder(URI.create(url)).header("Accept", accept).build(),
        BodyHandlers.ofLines());
  }

  private void assertLine(String url, String text) throws Exception {
    try (Stream<String> lines = get(url, "*/*").body()) {
      assertTrue(lines.anyMatch(line -> line.contains(text)), text);
    }
  }

  @Test
  void aConnectionInBackoffIsNotHandedOver() throws Exception {
    int port = FreePorts.reserve();
    open(
        "--metrics=" + port,
        "--report-to=http://127.0.0.1:" + FreePorts.reserve(),
        "--report-as=one");
    try (Stream<String> events = get("http://127.0.0.1:" + port + "/events", "*/*").body();
        var feed = new PageFeed("run", "1", new Components())) {
      assertTrue(
          events.anyMatch(
              line -> line.contains("cannot report") && !line.contains("not connected yet")));
      assertEquals(
          Optional.empty(),
          startup.handOver(new MonitoringSources(feed, _ -> {}, Optional::empty)));
    }
  }

  @Test
  void aBrowserGetsThePageAndAScriptGetsTheReason() throws Exception {
    int port = FreePorts.reserve();
    open("--metrics=" + port);
    String url = "http://127.0.0.1:" + port;
    assertEquals(200, get(url + "/", "text/html,*/*;q=0.8").statusCode());
    assertEquals(200, get(url + "/page.js", "*/*").statusCode());
    assertLine(url + "/events", "\"detail\":\"Connection refused\"");
    for (String path : new String[] {"/", "/readyz", "/readyz/streams"}) {
      assertEquals(503, get(url + path, "*/*").statusCode());
      assertLine(url + path, REASON);
    }
  }

  @Test
  void reportsWhileWaitingAndKeepsTheConnectionAfterwards() throws Exception {
    var registry = new NodeRegistry(Optional.empty(), (_, _) -> {}, System::nanoTime);
    try (var overview = new PageFeed("aggregate", "1", new Components());
        var feed = new PageFeed("run", "started", new Components());
        var aggregator =
            HttpPort.start(
                new Aggregator(Optional.empty(), registry, overview).site(),
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))) {
      String url = "http://127.0.0.1:" + aggregator.address().getPort();
      open("--report-to=" + url, "--report-as=one");
      assertLine(url + "/events", "\"notReady\":\"" + REASON);
      try (Uplink uplink =
          startup.handOver(new MonitoringSources(feed, _ -> {}, Optional::empty)).orElseThrow()) {
        assertLine(url + "/events", "\"version\":\"started\"");
        assertEquals(1L, uplink.status().getFirst().metrics().get("connections"));
      }
    }
  }
}
