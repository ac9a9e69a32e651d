package org.vexor.serve.aggregate;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.vexor.serve.dashboard.TopicPublisher;
import org.vexor.serve.http.SocketClient;

/// The aggregator's state for one node: its connection, the latest value of each topic that it has
/// reported, and the dashboard clients (viewers) that have its page open. Thread-safe.
final class NodeView {
  private static final int MAX_TOPICS = 32;

  /// The maximum combined length of the latest values of a node's topics. It is twice what a node
  /// in a large cluster reports.
  private static final int MAX_CHARACTERS = 4 << 20;

  private final String name;
  private final TopicPublisher publisher = new TopicPublisher();
  private final Map<String, Integer> lengthByTopic = new HashMap<>();
  private volatile String metrics = "";
  private volatile Optional<SocketClient> currentConnection = Optional.empty();
  private volatile String currentRunId = "";

  /// When the node last connected, in Unix milliseconds. After a disconnection, it is the time of
  /// the last report. Null if this process has had no report.
  private volatile @Nullable Long stateChangedMs;

  private final LongSupplier clockNs;
  private long lastReportNs;
  private NodeRow row = new NodeRow();

  /// The latest value of the topic `about`, which identifies the feed that the other topics are
  /// from.
  private Optional<JsonNode> about = Optional.empty();

  NodeView(String name, LongSupplier clockNs) {
    this.name = name;
    this.clockNs = clockNs;
    publishConnectionState();
  }

  synchronized void disconnectIfIdle(long timeoutNs) {
    if (clockNs.getAsLong() - lastReportNs > timeoutNs) {
      currentConnection.ifPresent(
          idleConnection -> {
            onDisconnect(idleConnection);
            idleConnection.close();
          });
    }
  }

  /// Replaces the node's connection, and closes the previous one.
  ///
  /// @param runId identifies the reporting process, to detect two nodes with the same name
  synchronized void onConnect(SocketClient connection, String runId) {
    lastReportNs = clockNs.getAsLong();
    currentConnection.ifPresent(SocketClient::close);
    currentConnection = Optional.of(connection);
    if (!runId.equals(currentRunId)) {
      // The previous process may have been ready, which says nothing about this one.
      metrics = "";
      about = Optional.empty();
      discardTopics();
    }
    currentRunId = runId;
    onConnectionChange();
    requestTopics();
  }

  /// Marks the node as disconnected, unless `connection` has already been replaced.
  synchronized void onDisconnect(SocketClient connection) {
    if (currentConnection.filter(connection::equals).isPresent()) {
      currentConnection = Optional.empty();
      onConnectionChange();
    }
  }

  private void onConnectionChange() {
    stateChangedMs = System.currentTimeMillis() - (clockNs.getAsLong() - lastReportNs) / 1_000_000;
    publishConnectionState();
  }

  private void publishConnectionState() {
    publisher.publish(
        "node",
        JsonNodeFactory.instance
            .objectNode()
            .put("name", name)
            .put("live", isLive())
            .put("sinceMs", stateChangedMs)
            .toString());
  }

  /// Whether a process with a different run ID is connected under this node's name.
  boolean isUsedByOtherProcess(String otherRunId) {
    return isLive() && !currentRunId.equals(otherRunId);
  }

  /// Stores the reported value of a topic. The topic [Uplink#METRICS_TOPIC] is kept for
  /// [#metrics()]; all others are published to the node's viewers.
  ///
  /// @return true if the report was rejected because the node exceeds [#MAX_TOPICS] or
  ///   [#MAX_CHARACTERS]; false if it was stored
  synchronized boolean update(String topic, JsonNode topicValue) {
    lastReportNs = clockNs.getAsLong();
    if (topic.equals("about")) {
      if (about.filter(previous -> !previous.equals(topicValue)).isPresent()) {
        discardTopics();
      }
      about = Optional.of(topicValue);
    }
    String text = topicValue.toString();
    lengthByTopic.put(topic, text.length());
    if (lengthByTopic.size() > MAX_TOPICS
        || lengthByTopic.values().stream().mapToLong(Integer::longValue).sum() > MAX_CHARACTERS) {
      return true;
    }
    if (topic.equals(Uplink.METRICS_TOPIC)) {
      metrics = topicValue.asText();
    } else {
      row.update(topic, topicValue);
      publisher.publish(topic, text);
    }
    if (!publisher.hasSubscribers()) {
      // Only the summary is reported without a viewer, so the other topics would become outdated.
      publisher.retain(kept -> kept.equals("node") || Uplink.SUMMARY_TOPICS.contains(kept));
    }
    return false;
  }

  /// Discards the topics of a node that has restarted or finished its start-up, since it may never
  /// send some of them again.
  private void discardTopics() {
    row = new NodeRow();
    lengthByTopic.keySet().removeIf(topic -> !topic.equals(Uplink.METRICS_TOPIC));
    publisher.clear();
    publishConnectionState();
  }

  /// Subscribes a dashboard client to this node's topics.
  void addViewer(SocketClient viewer) {
    publisher.subscribe(viewer);
    requestTopics();
  }

  void removeViewer(SocketClient viewer) {
    publisher.unsubscribe(viewer);
    requestTopics();
  }

  /// Asks the node to report all topics if its page has a viewer, and otherwise only the topics in
  /// [Uplink#SUMMARY_TOPICS].
  private void requestTopics() {
    currentConnection.ifPresent(
        connection ->
            connection.send(publisher.hasSubscribers() ? Uplink.SEND_ALL : Uplink.SEND_SUMMARY));
  }

  String name() {
    return name;
  }

  /// Whether the node is connected.
  boolean isLive() {
    return currentConnection.isPresent();
  }

  /// The metrics that the node last reported, in the Prometheus text format.
  String metrics() {
    return metrics;
  }

  /// The node's row in the table of all nodes.
  synchronized ObjectNode row() {
    return row.json().put("name", name).put("live", isLive()).put("sinceMs", stateChangedMs);
  }
}
