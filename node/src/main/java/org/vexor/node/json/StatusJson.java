package org.vexor.node.json;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Locale;
import org.vexor.packet.BackendReport;
import org.vexor.packet.BackendReport.Attempt;
import org.vexor.packet.report.EngineStatus;
import org.vexor.packet.report.Rates;

/// Converts a packet engine's status to JSON, for `vexor status` and the events of `vexor run`.
public final class StatusJson {
  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

  private StatusJson() {}

  /// Converts a status. Rates are null until they have been measured.
  public static ObjectNode of(EngineStatus status) {
    ObjectNode json = NODES.objectNode();
    ArrayNode ports = json.putArray("ports");
    status.ports().forEach(port -> ports.add(port.toString()));
    json.setAll(of(status.backend()));
    json.put("kernel", status.kernel());
    ObjectNode totals = json.putObject("totals");
    totals.put("received_packets", status.totals().received());
    totals.put("received_bytes", status.totals().receivedBytes());
    totals.put("sent_packets", status.totals().sent());
    totals.put("sent_bytes", status.totals().sentBytes());
    ObjectNode drops = json.putObject("drops");
    status
        .drops()
        .forEach((reason, count) -> drops.put(reason.name().toLowerCase(Locale.ROOT), count));
    json.set("last_second", status.lastSecond().map(StatusJson::ratesJson).orElse(null));
    json.set("last_minute", status.lastMinute().map(StatusJson::ratesJson).orElse(null));
    return json;
  }

  /// Converts the report on the packet backend: the one in use, and the outcome of each one that
  /// was tried.
  public static ObjectNode of(BackendReport report) {
    ObjectNode json = NODES.objectNode();
    json.put("backend", report.backend().label());
    json.put("mode", report.mode());
    json.put("since", report.since().toString());
    if (report.device().isPresent()) {
      BackendReport.Device device = report.device().get();
      ObjectNode deviceJson = json.putObject("device");
      deviceJson.put("interface", device.networkInterface());
      deviceJson.put("driver", device.driver());
      ArrayNode queues = deviceJson.putArray("queues");
      device.queues().forEach(queues::add);
      deviceJson.put("mode_asked", device.requestedMode());
      deviceJson.put("mode_obtained", device.modeObtained());
    } else {
      json.putNull("device");
    }
    ArrayNode attempts = json.putArray("attempts");
    for (Attempt attempt : report.attempts()) {
      ObjectNode attemptJson = attempts.addObject();
      attemptJson.put("backend", attempt.backend().label());
      attemptJson.put("in_use", attempt.isInUse());
      attemptJson.put("outcome", attempt.outcome());
      attemptJson.put("remedy", attempt.remedy());
    }
    ArrayNode notes = json.putArray("notes");
    for (BackendReport.Note note : report.notes()) {
      notes.addObject().put("what", note.description()).put("remedy", note.remedy());
    }
    ObjectNode kernelCounters = json.putObject("kernel_counters");
    report.kernelCounters().forEach(kernelCounters::put);
    return json;
  }

  private static ObjectNode ratesJson(Rates rates) {
    ObjectNode json = NODES.objectNode();
    json.put("seconds", rates.seconds());
    json.put("received_packets_per_second", rates.receivedPackets());
    json.put("received_bits_per_second", rates.receivedBits());
    json.put("sent_packets_per_second", rates.sentPackets());
    json.put("sent_bits_per_second", rates.sentBits());
    json.put("dropped_packets_per_second", rates.drops());
    return json;
  }
}
