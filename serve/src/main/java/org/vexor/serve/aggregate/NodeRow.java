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
  private long atMs;
  private double inPerSecond;

  /// Updates the row from the latest value of a dashboard topic.
  void update(String topic, JsonNode state) {
    switch (topic) {
      case "about" -> {
        program = shortened(state.path("program").asText());
        version = shortened(state.path("version").asText());
      }
      case "parts" -> alerts = alerts(state);
      case "slots" -> {
        JsonNode slots = state.path("slots");
        slot = slots.path(slots.size() - 1).path(0).asLong(-1);
        finalizedSlot = state.path("final").asLong(-1);
      }
      case "traffic" -> traffic(state);
      default -> {
        // Other topics appear only on the node's own page.
      }
    }
  }

  private void traffic(JsonNode state) {
    double seconds = (state.path("atMs").asLong() - atMs) / MS_PER_SECOND;
    long totalReceived = state.path("in").asLong();
    if (atMs > 0 && seconds > 0) {
      inPerSecond = Math.max(0, (totalReceived - receivedPackets) / seconds);
    }
    receivedPackets = totalReceived;
    backend = shortened(state.path("by").path("backend").asText());
    atMs = state.path("atMs").asLong();
    dropped = 0;
    for (JsonNode count : state.path("drops")) {
      dropped += count.asLong();
    }
  }

  private static ArrayNode alerts(JsonNode parts) {
    ArrayNode alerts = JsonNodeFactory.instance.arrayNode();
    for (JsonNode part : parts) {
      if (part.path("now").asBoolean() && alerts.size() < MAX_ALERTS) {
        ObjectNode alert = alerts.addObject();
        for (String field : List.of("name", "state", "why", "action")) {
          alert.put(field, shortened(part.path(field).asText()));
        }
      }
    }
    return alerts;
  }

  private static String shortened(String text) {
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
        .put("inPerSecond", Math.round(inPerSecond))
        .put("dropped", dropped)
        .put("needs", shortened(alertSummary))
        .set("alerts", alerts);
  }
}
