package org.vexor.serve.dashboard;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/// Records the dashboard topic `history`: the time series of the last ten minutes, as one JSON
/// array for each series. A JSON `null` marks an unknown value. Not thread-safe.
final class TimeSeries {
  static final int PERIOD_SECONDS = 2;
  private static final int MAX_POINTS = 600 / PERIOD_SECONDS;

  private final ObjectNode seriesByName = JsonNodeFactory.instance.objectNode();
  private final Map<String, JsonNode> previousTotals = new HashMap<>();
  private long lastSampleNs;
  private long lastUnixMs;

  /// Appends a point to each series, computed from the current values of the topics `traffic`,
  /// `chain`, `slots` and `sources`.
  ///
  /// @param nowNs monotonic time, for the rates
  /// @param unixMs the point's timestamp
  /// @param topics returns a topic's value by its name, or Jackson's `MissingNode`
  void sample(long nowNs, long unixMs, Function<String, JsonNode> topics) {
    JsonNode traffic = topics.apply("traffic");
    JsonNode chain = topics.apply("chain");
    JsonNode slots = topics.apply("slots");
    long elapsedMs = Math.max(1, (nowNs - lastSampleNs) / 1_000_000);
    if (unixMs <= lastUnixMs) {
      seriesByName.removeAll(); // The wall clock stepped back, and a chart needs ascending times.
    }
    lastSampleNs = nowNs;
    lastUnixMs = unixMs;
    seriesWithRoom("time").add(unixMs / 1_000);
    for (String name : List.of("in", "inBytes", "allIn", "allInBytes", "out")) {
      addRate(name, traffic.path(name), elapsedMs);
    }
    addRate(
        "dropped",
        seriesByName.numberNode(
            traffic.path("drops").valueStream().mapToLong(JsonNode::asLong).sum()),
        elapsedMs);
    for (String name : List.of("transactions", "repair")) {
      addRate(name, chain.path(name), elapsedMs);
    }
    for (JsonNode source : topics.apply("sources")) {
      addRate("source " + source.path("name").asText(), source.path("shreds"), elapsedMs);
    }
    for (String name : List.of("delayP50Us", "delayP99Us")) {
      seriesWithRoom(name).add(chain.get(name));
    }
    for (String name : List.of("clients", "tunnels")) {
      seriesWithRoom(name).add(traffic.get(name));
    }
    // The lag is measured from the newest slot, so it is unknown while no new slot arrives.
    seriesWithRoom("lag").add(slots.has("staleSeconds") ? null : chain.get("lag"));
  }

  private void addRate(String name, JsonNode total, long elapsedMs) {
    JsonNode previous = previousTotals.put(name, total);
    if (previous != null && previous.isNumber() && total.isNumber()) {
      seriesWithRoom(name)
          .add(Math.round(Math.max(0, total.asLong() - previous.asLong()) * 1e3 / elapsedMs));
    } else {
      seriesWithRoom(name).addNull();
    }
  }

  /// Returns the array of the named series with room for one more point: if the array is full, its
  /// oldest point is removed.
  private ArrayNode seriesWithRoom(String name) {
    ArrayNode points = seriesByName.withArrayProperty(name);
    if (points.size() == MAX_POINTS) {
      points.remove(0);
    }
    return points;
  }

  JsonNode json() {
    return seriesByName;
  }
}
