package org.vexor.serve.aggregate;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.status.ComponentStatus.State;
import org.vexor.serve.dashboard.PartsJson;

final class NodeRowTest {
  @Test
  void showsVersionBackendAndAlerts() throws Exception {
    var mapper = new JsonMapper();
    var row = new NodeRow();
    row.update("about", mapper.readTree("{\"program\":\"run\",\"version\":\"1.2\"}"));
    row.update("traffic", mapper.readTree("{\"by\":{\"backend\":\"AF_XDP\"}}"));
    row.update(
        "parts",
        PartsJson.of(
            List.of(
                new ComponentStatus("TVU", State.READY, "", "", ""),
                new ComponentStatus("Gossip", State.DEGRADED, "no peers", "", "open the port"))));

    assertEquals("1.2", row.json().path("version").asText());
    assertEquals("AF_XDP", row.json().path("backend").asText());
    assertEquals(
        "[{\"name\":\"Gossip\",\"state\":\"degraded\",\"why\":\"no peers\",\"action\":\"open the port\"}]",
        row.json().path("alerts").toString());
  }

  @Test
  void thePacketRateUsesTheNodesMonotonicClock() {
    var row = new NodeRow();
    ObjectNode traffic = JsonNodeFactory.instance.objectNode();
    row.update("traffic", traffic.put("monotonicMs", 500).put("in", 0));
    row.update("traffic", traffic.put("monotonicMs", 2_500).put("in", 14));
    assertEquals(7, row.json().path("inPerSecond").asLong());
  }
}
