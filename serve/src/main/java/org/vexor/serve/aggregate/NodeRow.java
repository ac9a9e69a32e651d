package org.vexor.serve.aggregate;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

/// What the page of all nodes shows of one, made of [Uplink#SUMMARY]. One thread at a time.
final class NodeRow {
  private static final double MS_PER_SECOND = 1e3;
  private static final int LONGEST = 500;

  private String program = "";
  private String needs = "";
  private long slot = -1;
  private long lastFinal = -1;
  private long dropped;
  private long in;
  private long atMs;
  private double inPerSecond;

  void told(String topic, JsonNode state) {
    switch (topic) {
      case "about" -> program = shortened(state.path("program").asText());
      case "parts" -> needs = needs(state);
      case "slots" -> {
        JsonNode slots = state.path("slots");
        slot = slots.path(slots.size() - 1).path(0).asLong(-1);
        lastFinal = state.path("final").asLong(-1);
      }
      case "traffic" -> traffic(state);
      default -> {
        // For the page of this node alone.
      }
    }
  }

  private void traffic(JsonNode state) {
    double seconds = (state.path("atMs").asLong() - atMs) / MS_PER_SECOND;
    long now = state.path("in").asLong();
    if (atMs > 0 && seconds > 0) {
      inPerSecond = Math.max(0, (now - in) / seconds);
    }
    in = now;
    atMs = state.path("atMs").asLong();
    dropped = 0;
    for (JsonNode count : state.path("drops")) {
      dropped += count.asLong();
    }
  }

  private static String needs(JsonNode parts) {
    var needs = new StringBuilder();
    for (JsonNode part : parts) {
      if (part.path("now").asBoolean() && needs.length() < LONGEST) {
        needs.append(needs.isEmpty() ? "" : "; ").append(part.path("name").asText());
        needs.append(": ").append(part.path("why").asText());
      }
    }
    return shortened(needs.toString());
  }

  private static String shortened(String text) {
    return text.length() <= LONGEST ? text : text.substring(0, LONGEST) + "...";
  }

  ObjectNode json() {
    return JsonNodeFactory.instance
        .objectNode()
        .put("program", program)
        .put("slot", slot)
        .put("final", lastFinal)
        .put("inPerSecond", Math.round(inPerSecond))
        .put("dropped", dropped)
        .put("needs", needs);
  }
}
