package org.vexor.serve.dashboard;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.vexor.packet.Backend;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.status.ComponentStatus.State;

/// Builds the JSON of the dashboard topic `parts`, which lists the program's components as `vexor
/// status` does. Each component is one object, whose field `now` is true if the dashboard should
/// show it as an alert.
public final class PartsJson {
  /// The components whose metrics are included in the JSON, because the dashboard's Tunnels panel
  /// shows them.
  private static final Set<String> WITH_METRICS = Set.of("MASQUE", "routes");

  private PartsJson() {}

  public static ArrayNode of(List<ComponentStatus> rows) {
    ArrayNode json = JsonNodeFactory.instance.arrayNode();
    for (ComponentStatus row : rows) {
      ObjectNode part =
          json.addObject()
              .put("name", row.component())
              .put("state", row.state().word())
              .put("why", row.why())
              .put("measured", row.performance())
              .put("action", row.action())
              .put(
                  "now",
                  isUnhealthy(row) || (row.state() == State.READY && !row.action().isEmpty()));
      if (WITH_METRICS.contains(row.component())) {
        ObjectNode metrics = part.putObject("figures");
        row.figures().forEach((name, value) -> metrics.put(name, value.longValue()));
      }
    }
    return json;
  }

  /// Whether the component is a packet backend that is off. Such a backend raises no alert, because
  /// another one is used instead.
  private static boolean isUnusedBackend(ComponentStatus row) {
    return row.state() == State.OFF
        && Arrays.stream(Backend.values())
            .anyMatch(backend -> backend.label().equals(row.component()));
  }

  /// Whether a component is degraded, or is off and suggests an action to the operator. An unused
  /// packet backend does not count.
  public static boolean isUnhealthy(ComponentStatus row) {
    return row.state() == State.DEGRADED
        || (row.state() == State.OFF && !row.action().isEmpty() && !isUnusedBackend(row));
  }
}
