package org.vexor.serve.aggregate;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.stream.Collectors;

/// One node's row in the aggregator's table of all nodes, built from the dashboard topics in
/// [Uplink#SUMMARY_TOPICS]. Not thread-safe.
final class NodeRow {
  private static final double MS_PER_SECOND = 1e3;
  private static final int MAX_TEXT_LENGTH = 500;
  private static final int MAX_ALERTS = 5;

  private String program = "";
  private String version = "";
  private String backend = "";
  private ArrayNode alerts = JsonNodeFactory.instance.arrayNode();
  private String notReadyReason = "";
  private String notReadyComponent = "";
  private boolean hasStatus;
  private long staleSeconds;

  /// The number of slots in gaps of the finalized chain; negative if the node does not report it.
  private long gapSlots = -1;

  private long newestSlot = -1;
  private long finalizedSlot = -1;
  private long droppedPackets;
  private long receivedPackets;
  private long lastTrafficMs;
  private double receivedPerSecond;

  /// Updates the row from the latest value of a dashboard topic.
  void update(String topic, JsonNode topicValue) {
    switch (topic) {
      case "about" -> {
        program = truncate(topicValue.path("program").asText());
        version = truncate(topicValue.path("version").asText());
      }
      case "parts" -> {
        alerts = alerts(topicValue);
        hasStatus = true;
      }
      case "ready" -> {
        notReadyReason = truncate(topicValue.path("reason").asText());
        notReadyComponent = truncate(topicValue.path("component").asText());
        hasStatus = true;
      }
      case "gaps" -> gapSlots = topicValue.path("slots").asLong(-1);
      case "slots" -> {
        staleSeconds = topicValue.path("staleSeconds").asLong();
        JsonNode slots = topicValue.path("slots");
        newestSlot = slots.path(slots.size() - 1).path(0).asLong(-1);
        finalizedSlot = topicValue.path("final").asLong(-1);
      }
      case "traffic" -> updateTraffic(topicValue);
      default -> {
        // Other topics appear only on the node's own page.
      }
    }
  }

  private void updateTraffic(JsonNode topicValue) {
    long sampledMs = topicValue.path("monotonicMs").asLong();
    double seconds = (sampledMs - lastTrafficMs) / MS_PER_SECOND;
    // A proxy has one engine, and reports no allIn.
    long totalReceived = topicValue.path("allIn").asLong(topicValue.path("in").asLong());
    if (lastTrafficMs != 0 && seconds > 0) {
      receivedPerSecond = Math.max(0, (totalReceived - receivedPackets) / seconds);
    }
    if (!topicValue.has("in") && !topicValue.has("allIn")) {
      receivedPerSecond = -1; // A tunnel does not count packets.
    }
    receivedPackets = totalReceived;
    backend = truncate(topicValue.path("by").path("backend").asText());
    lastTrafficMs = sampledMs;
    droppedPackets = 0;
    for (JsonNode count : topicValue.path("drops")) {
      droppedPackets += count.asLong();
    }
  }

  /// Returns up to [#MAX_ALERTS] alerts from the topic `parts`, which lists the node's components.
  /// A component is an alert if its field `now` is true.
  private static ArrayNode alerts(JsonNode components) {
    ArrayNode alerts = JsonNodeFactory.instance.arrayNode();
    for (JsonNode component : components) {
      if (component.path("now").asBoolean() && alerts.size() < MAX_ALERTS) {
        ObjectNode alert = alerts.addObject();
        for (String field : List.of("name", "state", "why", "action")) {
          alert.put(field, truncate(component.path(field).asText()));
        }
      }
    }
    return alerts;
  }

  private static String truncate(String text) {
    return text.length() <= MAX_TEXT_LENGTH ? text : text.substring(0, MAX_TEXT_LENGTH) + "...";
  }

  /// Returns the row as JSON. The key `needs` holds the alert summary.
  ObjectNode json() {
    String alertSummary =
        alerts
            .valueStream()
            .map(alert -> alert.path("name").asText() + ": " + alert.path("why").asText())
            .collect(Collectors.joining("; "));
    return JsonNodeFactory.instance
        .objectNode()
        .put("program", program)
        .put("version", version)
        .put("backend", backend)
        .put("slot", newestSlot)
        .put("final", finalizedSlot)
        .put("staleSeconds", staleSeconds)
        .put("gapSlots", gapSlots)
        .put("notReady", hasStatus ? notReadyReason : "no status reported yet")
        .put("notReadyComponent", notReadyComponent)
        .put("inPerSecond", Math.round(receivedPerSecond))
        .put("dropped", droppedPackets)
        .put("needs", truncate(alertSummary))
        .set("alerts", alerts);
  }
}
