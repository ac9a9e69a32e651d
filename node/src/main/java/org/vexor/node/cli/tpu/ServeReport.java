package org.vexor.node.cli.tpu;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Locale;
import java.util.Optional;
import org.vexor.packet.Endpoint;
import org.vexor.solana.Pubkey;
import org.vexor.tpu.server.ServerEvent;
import org.vexor.tpu.server.TpuServer;

/// Formats the output of `vexor tpu serve`: a line at start-up, a report every second, and a
/// summary at exit. Not thread-safe.
public final class ServeReport {
  private final TpuServer server;
  private final Pubkey identity;
  private long elapsedSeconds;

  /// The total number of received transactions at the previous [#intervalReport].
  private long receivedAtLastReport;

  public ServeReport(TpuServer server, Pubkey identity) {
    this.server = server;
    this.identity = identity;
  }

  private long count(ServerEvent event) {
    return server.counters().count(event);
  }

  private static String label(ServerEvent event) {
    return event.name().toLowerCase(Locale.ROOT);
  }

  /// Returns the start-up line.
  public String startLine() {
    return "transaction port on " + Endpoint.of(server.localAddress()) + ", identity " + identity;
  }

  /// Returns the start-up line as JSON.
  public ObjectNode startJson() {
    return JsonNodeFactory.instance
        .objectNode()
        .put("event", "listening")
        .put("address", Endpoint.of(server.localAddress()).toString())
        .put("identity", identity.toString());
  }

  /// Returns the report for the last second; call it once per second. The value is a JSON object if
  /// `json` is set. Otherwise it is a string, or absent if no transaction arrived.
  public Optional<Object> intervalReport(boolean json) {
    elapsedSeconds++;
    long total = count(ServerEvent.RECEIVED);
    long receivedLastSecond = total - receivedAtLastReport;
    receivedAtLastReport = total;
    if (json) {
      return Optional.of(
          JsonNodeFactory.instance
              .objectNode()
              .put("second", elapsedSeconds)
              .put("transactions", receivedLastSecond)
              .put("total_transactions", total)
              .put("open_connections", server.connections()));
    }
    return receivedLastSecond == 0
        ? Optional.empty()
        : Optional.of(
            receivedLastSecond + " transactions, " + server.connections() + " connections");
  }

  /// Returns the final counters as one line.
  public String summaryLine() {
    var line = new StringBuilder();
    for (ServerEvent event : ServerEvent.values()) {
      line.append(line.isEmpty() ? "" : ", ").append(label(event)).append(' ').append(count(event));
    }
    return line.append(", bytes ").append(server.counters().bytes()).toString();
  }

  /// Returns the final counters as JSON.
  public ObjectNode summaryJson() {
    ObjectNode json = JsonNodeFactory.instance.objectNode().put("event", "final");
    json.put("transactions", count(ServerEvent.RECEIVED));
    json.put("bytes", server.counters().bytes());
    json.put("handshakes", server.endpoint().counters().established());
    for (ServerEvent event : ServerEvent.values()) {
      json.put(label(event), count(event));
    }
    return json;
  }
}
