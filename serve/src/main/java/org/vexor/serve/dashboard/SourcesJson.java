package org.vexor.serve.dashboard;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import org.vexor.runtime.tvu.SourceText;
import org.vexor.turbine.source.SourceCounts;
import org.vexor.turbine.source.SourceStatistics;

/// Builds the JSON of the dashboard topic `sources`: for each source, its shreds since the start
/// and, if it has delivered in the last minute, how it compares with the others.
final class SourcesJson {
  private SourcesJson() {}

  static ArrayNode of(List<SourceStatistics> sources) {
    ArrayNode json = JsonNodeFactory.instance.arrayNode();
    for (SourceStatistics source : sources) {
      ObjectNode row =
          json.addObject().put("name", source.name()).put("shreds", source.total().shreds());
      SourceCounts recent = source.recent();
      if (recent.shreds() > 0) {
        row.put("firstPercent", SourceText.percent(recent.first(), recent))
            .put("deliveredPercent", SourceText.percent(recent.shreds(), recent))
            .put("p50", SourceText.delay(recent.delayBoundNs(0.5)))
            .put("p99", SourceText.delay(recent.delayBoundNs(0.99)));
      }
    }
    return json;
  }
}
