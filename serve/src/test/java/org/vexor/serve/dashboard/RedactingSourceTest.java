package org.vexor.serve.dashboard;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.vexor.runtime.status.Components;
import org.vexor.serve.aggregate.Aggregator;
import org.vexor.serve.aggregate.NodeRegistry;
import org.vexor.serve.aggregate.TokenAuthenticator;
import org.vexor.serve.http.HttpPort;
import org.vexor.serve.http.HttpSite;
import org.vexor.serve.stream.access.SubscriberInfo;

final class RedactingSourceTest {
  private static final JsonNode VALUE =
      SubscribersJson.of(
          List.of(
              new SubscriberInfo("alice", "SSE", "192.0.2.7:4000", Duration.ofSeconds(3), 5, 9)));
  private static final String COMPLETE = "data: " + VALUE;
  private static final String REDACTED =
      "data: {\"count\":1,\"list\":[{\"protocol\":\"SSE\",\"ageSeconds\":3,\"lagSlots\":5,\"queuedBytes\":9}]}";
  private static final String LOCAL = "Host: localhost:8080";
  private static final String FOREIGN = "Host: node.example";

  private final PageFeed feed =
      new PageFeed("test", "1.2.3", new Components())
          .add("subscribers", 1, () -> VALUE)
          .add("clients", 1, () -> VALUE)
          .add("other", 1, () -> VALUE);

  @AfterEach
  void close() {
    feed.close();
  }

  @Test
  void theMetricsPortNamesClientsOnlyToLocalRequests() throws IOException {
    try (HttpPort port = start(new MonitoringSources(feed, _ -> {}, Optional::empty).site())) {
      for (String topic : List.of("subscribers", "clients")) {
        assertEquals(COMPLETE, event(port, topic, LOCAL));
        assertEquals(REDACTED, event(port, topic, FOREIGN));
      }
      assertEquals(COMPLETE, event(port, "other", FOREIGN));
      for (String path : List.of("/", "/metrics", "/livez", "/readyz")) {
        try (Socket socket = request(port, path, FOREIGN)) {
          assertEquals("HTTP/1.1 200 OK", reader(socket).readLine(), path);
        }
      }
    }
  }

  @Test
  void anAggregatorNamesClientsOnlyToLocalOrAuthenticatedRequests() throws Exception {
    try (HttpPort open = startAggregator(Optional.empty());
        HttpPort guarded = startAggregator(Optional.of(new TokenAuthenticator("report", "read")))) {
      assertEquals(COMPLETE, event(open, "clients", LOCAL));
      assertEquals(REDACTED, event(open, "clients", FOREIGN));
      assertEquals(COMPLETE, event(guarded, "clients", FOREIGN + "\r\nAuthorization: Bearer read"));
    }
  }

  private HttpPort startAggregator(Optional<TokenAuthenticator> authenticator) throws Exception {
    var registry = new NodeRegistry(Optional.empty(), (_, _) -> {}, System::nanoTime);
    return start(new Aggregator(authenticator, registry, feed).site());
  }

  private static HttpPort start(HttpSite site) throws IOException {
    return HttpPort.start(site, new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
  }

  /// Returns the data line of the first event of `topic`.
  private static String event(HttpPort port, String topic, String headers) throws IOException {
    try (Socket socket = request(port, "/events", headers)) {
      return reader(socket)
          .lines()
          .dropWhile(line -> !line.equals("event: " + topic))
          .skip(1)
          .findFirst()
          .orElseThrow();
    }
  }

  private static Socket request(HttpPort port, String path, String headers) throws IOException {
    var socket = new Socket(port.address().getAddress(), port.address().getPort());
    socket.setSoTimeout(120_000);
    socket
        .getOutputStream()
        .write("GET %s HTTP/1.1\r\n%s\r\n\r\n".formatted(path, headers).getBytes(UTF_8));
    return socket;
  }

  private static BufferedReader reader(Socket socket) throws IOException {
    return new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
  }
}
