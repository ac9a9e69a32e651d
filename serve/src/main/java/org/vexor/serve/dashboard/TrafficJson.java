package org.vexor.serve.dashboard;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.vexor.gossip.node.GossipCount;
import org.vexor.gossip.node.GossipCounters;
import org.vexor.packet.BackendReport;
import org.vexor.packet.DropReason;
import org.vexor.packet.TrafficCounters;
import org.vexor.packet.report.EngineStatus;
import org.vexor.turbine.tvu.IntakeCounters;
import org.vexor.turbine.tvu.TvuReceiver;

/// Builds the JSON of the dashboard topic `traffic`: packet totals since start-up. The field
/// `became` counts packets by outcome, `drops` counts them by drop reason, and `by` describes the
/// packet backend.
public final class TrafficJson {
  private static final String DROPPED_PREFIX = "dropped_";

  private TrafficJson() {}

  /// Builds the JSON for a node. The fields `in` and `inBytes` count only the packets of the TVU,
  /// which receives shreds; `allIn`, `allInBytes`, `out` and `outBytes` count those of all ports.
  ///
  /// @param engine the TVU's engine
  /// @param countersByRole the counters of the other engines, such as `repair`, and of the sources
  public static ObjectNode of(
      EngineStatus engine, TvuReceiver receiver, Map<String, TrafficCounters> countersByRole) {
    IntakeCounters tvuCounters = receiver.counters();
    BackendReport report = engine.backend();
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.put("monotonicMs", System.nanoTime() / 1_000_000);
    json.put("in", engine.totals().received());
    json.put("inBytes", engine.totals().receivedBytes());
    TrafficCounters others = TrafficCounters.sumOf(List.copyOf(countersByRole.values()));
    json.put("allIn", engine.totals().received() + others.received());
    json.put("allInBytes", engine.totals().receivedBytes() + others.receivedBytes());
    json.put("out", engine.totals().sent() + others.sent());
    json.put("outBytes", engine.totals().sentBytes() + others.sentBytes());
    ArrayNode ports = json.putArray("ports");
    ports.addArray().add("TVU").add(engine.totals().received()).add(engine.totals().sent());
    countersByRole.forEach(
        (role, counters) ->
            ports.addArray().add(role).add(counters.received()).add(counters.sent()));
    ObjectNode backend = json.putObject("by");
    backend.put("backend", report.backend().label());
    backend.put("mode", report.mode());
    engine
        .deviceInUse()
        .ifPresent(
            device ->
                backend
                    .put("interface", device.networkInterface())
                    .put("queues", device.queueRanges()));
    backend.put("port", String.join(", ", engine.ports().stream().map(Object::toString).toList()));
    json.putObject("became")
        .put("kept", tvuCounters.kept())
        .put("kept before", tvuCounters.duplicates())
        .put("of complete slots", tvuCounters.surplus());
    ObjectNode drops = json.putObject("drops");
    putDrops(drops, "", engine.drops());
    countersByRole.forEach((role, counters) -> putDrops(drops, role + ": ", counters.drops()));
    receiver
        .sourceStatistics()
        .forEach(source -> addDrops(json, source.name() + ": queue_full", source.lost()));
    tvuCounters.drops().forEach(drops::put);
    report.kernelCounters().entrySet().stream()
        .filter(counter -> counter.getValue() > 0 && counter.getKey().contains("drop"))
        .forEach(counter -> drops.put("kernel: " + counter.getKey(), counter.getValue()));
    return json;
  }

  static void addDrops(ObjectNode json, GossipCounters gossip) {
    addDrops(json, "gossip: unreadable", gossip.get(GossipCount.UNREADABLE));
    addDrops(json, "gossip: bad_signature", gossip.get(GossipCount.BAD_SIGNATURES));
  }

  static void addDrops(ObjectNode json, String reason, long count) {
    if (count > 0) {
      json.withObjectProperty("drops").put(reason, count);
    }
  }

  private static void putDrops(ObjectNode json, String prefix, Map<DropReason, Long> drops) {
    drops.forEach(
        (reason, count) -> json.put(prefix + reason.name().toLowerCase(Locale.ROOT), count));
  }

  /// Builds the JSON for `vexor proxy` or `vexor tunnel`. The caller adds the totals `in`,
  /// `inBytes`, `out` and `outBytes` if it measures them.
  ///
  /// @param counters the command's counters by name
  public static ObjectNode of(Map<String, Number> counters) {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.put("monotonicMs", System.nanoTime() / 1_000_000);
    ObjectNode outcomes = json.putObject("became");
    ObjectNode drops = json.putObject("drops");
    counters.forEach(
        (name, value) -> {
          if (name.startsWith(DROPPED_PREFIX)) {
            drops.put(name.substring(DROPPED_PREFIX.length()), value.longValue());
          } else if (!name.contains("bytes") && value.longValue() > 0) {
            outcomes.put(name, value.longValue());
          }
        });
    return json;
  }
}
