package org.vexor.serve.dashboard;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.util.List;
import org.vexor.runtime.route.RouteTracker.Turn;

/// Builds the JSON of the dashboard topic `routes`: the latest decisions on whether to reach a
/// leader directly or through the MASQUE proxy. Each decision is an array of its time in
/// milliseconds and its description.
public final class RoutesJson {
  private RoutesJson() {}

  public static ArrayNode of(List<Turn> decisions) {
    ArrayNode json = JsonNodeFactory.instance.arrayNode();
    decisions.forEach(decision -> json.addArray().add(decision.atMs()).add(decision.line()));
    return json;
  }
}
