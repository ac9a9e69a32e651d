package org.vexor.serve.aggregate;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.vexor.serve.dashboard.MonitoringSources;
import org.vexor.serve.dashboard.PageFeed;
import org.vexor.serve.dashboard.PageSite;
import org.vexor.serve.dashboard.TopicPublisher;
import org.vexor.serve.http.EventSource;
import org.vexor.serve.http.HttpCall;
import org.vexor.serve.http.HttpSite;
import org.vexor.serve.http.SocketClient;
import org.vexor.serve.http.SocketListener;
import org.vexor.serve.metrics.MetricsSite;

/// The server side of `vexor aggregate`. It receives reports from many nodes, and serves a
/// dashboard and metrics for all of them. A report is the current value of one dashboard topic,
/// which is a named JSON value. Thread-safe.
public final class Aggregator {

  /// The maximum size of one report. It is large enough for the gossip table of a large cluster.
  private static final int MAX_MESSAGE_BYTES = 2 << 20;

  private final JsonMapper mapper = new JsonMapper();
  private final Map<String, NodeView> nodes;
  private final NodeRegistry registry;
  private final Optional<TokenAuthenticator> authenticator;
  private final PageFeed overview;

  /// Creates an aggregator. It adds to `overview` the topic `nodes`, the table of all nodes, which
  /// is polled once per second.
  ///
  /// @param authenticator checks the token of each request; empty to disable authentication
  /// @param overview the event feed of the page that lists all nodes; the caller closes it
  public Aggregator(
      Optional<TokenAuthenticator> authenticator, NodeRegistry registry, PageFeed overview) {
    this.authenticator = authenticator;
    this.registry = registry;
    nodes = registry.nodes;
    this.overview = overview.add("nodes", 2, this::rows);
  }

  /// Creates the HTTP routes: the dashboard, the metrics and the WebSocket that receives reports.
  ///
  /// @throws IOException if a resource is missing from the jar
  public HttpSite site() throws IOException {
    HttpSite site =
        PageSite.addRoutes(
                MetricsSite.addRoutes(new HttpSite(), this::metrics, Optional::empty),
                new DashboardEvents(),
                authenticator.isPresent())
            .socket(Uplink.PATH, new ReportListener());
    return authenticator.map(site::guard).orElse(site);
  }

  /// Returns the monitoring sources of the aggregator itself. They have only the metrics that every
  /// program has, and always report that the aggregator is ready.
  public MonitoringSources ownSources() {
    return new MonitoringSources(overview, _ -> {}, Optional::empty);
  }

  private ArrayNode rows() {
    ArrayNode rows = JsonNodeFactory.instance.arrayNode();
    nodes.values().forEach(node -> rows.add(node.row()));
    return rows;
  }

  private String metrics() {
    // The aggregator's own metrics get an empty label, which Prometheus treats as absent.
    MergedMetrics merged = new MergedMetrics().add("", ownSources().exposition());
    for (NodeView node : nodes.values()) {
      String upMetric = "vexor_node_up";
      merged.add(
          node.name(),
          "# HELP %s 1 if the node is connected\n# TYPE %s gauge\n%s %s\n"
              .formatted(upMetric, upMetric, upMetric, node.isLive() ? 1 : 0));
      if (node.isLive()) {
        merged.add(node.name(), node.metrics());
      }
    }
    return merged.text();
  }

  private static Optional<String> queryParameter(HttpCall call, String name) {
    List<String> values =
        new QueryStringDecoder(call.query(), false).parameters().getOrDefault(name, List.of());
    return values.stream().findFirst().filter(value -> !value.isEmpty());
  }

  /// Subscribes each dashboard client to the events of the node that the query parameter `node`
  /// names, or without it to the overview of all nodes. If the node is unknown, the client gets one
  /// event that says so, and polls.
  private final class DashboardEvents implements EventSource {
    private final Map<SocketClient, NodeView> nodeByViewer = new ConcurrentHashMap<>();

    @Override
    public void onConnect(HttpCall call, SocketClient client) {
      String name = queryParameter(call, "node").orElse("");
      NodeView node = nodes.get(name);
      if (node != null) {
        nodeByViewer.put(client, node);
        node.addViewer(client);
      } else if (name.isEmpty()) {
        overview.subscribe(client);
      } else {
        JsonNode unknown = mapper.createObjectNode().put("name", name).put("unknown", true);
        client.send(TopicPublisher.event("node", unknown.toString()));
      }
    }

    @Override
    public void onDisconnect(SocketClient client) {
      Optional.ofNullable(nodeByViewer.remove(client))
          .ifPresentOrElse(node -> node.removeViewer(client), () -> overview.onDisconnect(client));
    }
  }

  /// Handles the WebSocket connections on which nodes send their reports.
  private final class ReportListener implements SocketListener {
    private final Map<SocketClient, NodeView> nodeByConnection = new ConcurrentHashMap<>();

    @Override
    public int maxMessageBytes() {
      return MAX_MESSAGE_BYTES;
    }

    @Override
    public void onConnect(HttpCall call, SocketClient client) {
      String name = queryParameter(call, "name").orElse("");
      Optional<String> rejectionReason = rejectionReason(call, name);
      if (rejectionReason.isPresent()) {
        client.send(Uplink.REFUSED_PREFIX + rejectionReason.get());
        client.close();
        return;
      }
      NodeView node = registry.register(name);
      client.beginCall();
      nodeByConnection.put(client, node);
      node.onConnect(client, queryParameter(call, "run").orElse(""));
    }

    private Optional<String> rejectionReason(HttpCall call, String name) {
      if (call.header("Origin").isPresent()) {
        return Optional.of("reports from browsers are not accepted");
      }
      if (!NodeRegistry.NAME_PATTERN.matcher(name).matches()) {
        return Optional.of("--report-as takes 1 to 64 letters, digits, spaces or .:@_-");
      }
      NodeView existing = nodes.get(name);
      if (existing != null
          && existing.isUsedByOtherProcess(queryParameter(call, "run").orElse(""))) {
        return Optional.of("another node reports as " + name + "; set a unique --report-as NAME");
      }
      if (nodes.size() >= NodeRegistry.MAX_NODES && !nodes.containsKey(name)) {
        nodes.values().removeIf(node -> !node.isLive());
        if (nodes.size() >= NodeRegistry.MAX_NODES) {
          return Optional.of("the limit of " + NodeRegistry.MAX_NODES + " nodes is reached");
        }
      }
      return Optional.empty();
    }

    /// Handles one report, which has the format of a server-sent event with JSON data. Closes the
    /// connection if the report is malformed or exceeds the limits of [NodeView].
    @Override
    public void onMessage(SocketClient client, String event) {
      NodeView node = nodeByConnection.get(client);
      String[] lines = event.split("\n", -1);
      if (node == null || lines.length < 2 || !lines[0].matches("event: [a-z]{1,20}")) {
        client.close();
        return;
      }
      try {
        String data = lines[1].substring(Math.min(lines[1].length(), "data: ".length()));
        JsonNode topicValue = mapper.readTree(data);
        if (topicValue.isMissingNode()
            || node.update(lines[0].substring("event: ".length()), topicValue)) {
          client.close();
        }
      } catch (JacksonException e) {
        client.close(); // The data is not valid JSON.
      }
    }

    @Override
    public void onDisconnect(SocketClient client) {
      Optional.ofNullable(nodeByConnection.remove(client))
          .ifPresent(node -> node.onDisconnect(client));
    }
  }
}
