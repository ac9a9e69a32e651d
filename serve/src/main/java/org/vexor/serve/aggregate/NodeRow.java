package org.vexor.serve.aggregate;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.stream.Collectors;

/// One node's row in the aggregator's table of all nodes, built from the dashboard topics in
/// [Uplink#SUMMARY]. Not thread-safe.
final class NodeRow {
  private static final double MS_PER_SECOND = 1e3;
  private static final int MAX_TEXT_LENGTH = 500;
  private static final int MAX_ALERTS = 5;

  private String program = "";
  private String version = "";
  private String backend = "";
  private ArrayNode alerts = JsonNodeFactory.instance.arrayNode();
  private long slot = -1;
  private long finalizedSlot = -1;
  private long dropped;
  private long receivedPackets;
  private long lastTrafficMs;
  private double receivedPerSecond;

  /// Updates the row from the latest value of a dashboard topic.
  void update(String topic, JsonNode state) {
    switch (topic) {
      case "about" -> {
        program = truncate(state.path("program").asText());
        version = truncate(state.path("version").asText());
      }
      case "parts" -> alerts = alerts(state);
      case "slots" -> {
        JsonNode slots = state.path("slots");
        slot = slots.path(slots.size() - 1).path(0).asLong(-1);
        finalizedSlot = state.path("final").asLong(-1);
      }
      case "traffic" -> updateTraffic(state);
      default -> {
        // Other topics appear only on the node's own page.
      }
    }
  }

  private void updateTraffic(JsonNode state) {
    double seconds = (state.path("atMs").asLong() - lastTrafficMs) / MS_PER_SECOND;
    long totalReceived = state.path("in").asLong();
    if (lastTrafficMs > 0 && seconds > 0) {
      receivedPerSecond = Math.max(0, (totalReceived - receivedPackets) / seconds);
    }
    receivedPackets = totalReceived;
    backend = truncate(state.path("by").path("backend").asText());
    lastTrafficMs = state.path("atMs").asLong();
    dropped = 0;
    for (JsonNode count : state.path("drops")) {
      dropped += count.asLong();
    }
  }

  /// Returns up to [#MAX_ALERTS] alerts from the topic `parts`, which lists the node's components.
  /// A component is an alert if its field `now` is true.
  private static ArrayNode alerts(JsonNode parts) {
    ArrayNode alerts = JsonNodeFactory.instance.arrayNode();
    for (JsonNode part : parts) {
      if (part.path("now").asBoolean() && alerts.size() < MAX_ALERTS) {
        ObjectNode alert = alerts.addObject();
        for (String field : List.of("name", "state", "why", "action")) {
          alert.put(field, truncate(part.path(field).asText()));
        }
      }
    }
    return alerts;
  }

  private static String truncate(String text) {
    return text.length() <= MAX_TEXT_LENGTH ? text : text.substring(0, MAX_TEXT_LENGTH) + "...";
  }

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
        .put("slot", slot)
        .put("final", finalizedSlot)
        .put("inPerSecond", Math.round(receivedPerSecond))
        .put("dropped", dropped)
        .put("needs", truncate(alertSummary))
        .set("alerts", alerts);
  }
}
