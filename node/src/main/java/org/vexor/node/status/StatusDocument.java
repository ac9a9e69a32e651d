package org.vexor.node.status;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Supplier;
import org.vexor.node.json.StatusJson;
import org.vexor.packet.report.EngineStatus;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.status.Components;

/// Generates the JSON response of the status socket, which `vexor status` queries. It describes the
/// process, the status of each component, and the packet engine (the UDP I/O layer) if there is
/// one.
///
/// In the entry of a component, `reason` is the reason for its state, `performance` summarizes its
/// measurements as text, `figures` holds them as numbers, and `action` is what the operator should
/// do.
public final class StatusDocument implements Supplier<String> {
  private final String version;
  private final ProcessRole role;
  private final Components components;

  /// Supplies the packet engine's status; empty if the process has no engine yet.
  private final Optional<Supplier<EngineStatus>> engine;

  private final Instant startTime = Instant.now();
  private final long startNs = System.nanoTime();

  /// Creates the document of a process that may have no packet engine yet.
  ///
  /// @param engine supplies the packet engine's status; empty while a node is starting
  public StatusDocument(
      String version,
      ProcessRole role,
      Components components,
      Optional<Supplier<EngineStatus>> engine) {
    this.version = version;
    this.role = role;
    this.components = components;
    this.engine = engine;
  }

  /// The current status as one line of JSON.
  @Override
  public String get() {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.put("version", version);
    json.put("pid", ProcessHandle.current().pid());
    role.addTo(json);
    json.put("started", startTime.toString());
    json.put("uptime_seconds", Duration.ofNanos(System.nanoTime() - startNs).toSeconds());
    ArrayNode rows = json.putArray("components");
    for (ComponentStatus status : components.status()) {
      ObjectNode row = rows.addObject();
      row.put("component", status.component());
      row.put("state", status.state().label());
      row.put("healthy", status.isHealthy());
      row.put("why", status.reason());
      row.put("performance", status.performance());
      row.put("action", status.action());
      ObjectNode metrics = row.putObject("figures");
      status
          .metrics()
          .forEach(
              (name, value) -> {
                if (value instanceof Double doubleValue) {
                  metrics.put(name, doubleValue);
                } else {
                  metrics.put(name, value.longValue());
                }
              });
    }
    engine.ifPresent(status -> json.set("engine", StatusJson.of(status.get())));
    return json.toString();
  }
}
