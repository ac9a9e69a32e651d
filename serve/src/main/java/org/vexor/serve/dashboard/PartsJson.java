package org.vexor.serve.dashboard;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Set;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.status.ComponentStatus.State;
import org.vexor.serve.metrics.ComponentMetrics;

/// Builds the JSON of the dashboard topic `parts`, which lists the program's components as `vexor
/// status` does. Each component is one object, whose field `now` is true if the dashboard should
/// show it as an alert.
public final class PartsJson {
  /// The components whose metrics are included in the JSON, because the dashboard's Tunnels and
  /// Gaps panels show them.
  private static final Set<String> COMPONENTS_WITH_METRICS =
      Set.of("masque", "routes", "ledger", "nats");

  private PartsJson() {}

  static boolean isAlert(ComponentStatus status) {
    return status.isHealthy()
        ? status.state() == State.READY && !status.action().isEmpty()
        : !status.details().isConsequence();
  }

  public static ArrayNode of(List<ComponentStatus> statuses) {
    ArrayNode json = JsonNodeFactory.instance.arrayNode();
    for (ComponentStatus status : statuses) {
      ObjectNode componentJson =
          json.addObject()
              .put("name", status.component())
              .put("state", status.state().label())
              .put("why", status.reason())
              .put("measured", status.performance())
              .put("action", status.action())
              .put("now", isAlert(status));
      if (COMPONENTS_WITH_METRICS.contains(ComponentMetrics.identifier(status))) {
        ObjectNode metrics = componentJson.putObject("figures");
        status.metrics().forEach((name, value) -> metrics.put(name, value.longValue()));
      }
    }
    return json;
  }
}
