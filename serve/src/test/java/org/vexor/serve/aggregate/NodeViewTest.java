package org.vexor.serve.aggregate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.vexor.serve.http.SocketClient;

final class NodeViewTest {
  private long nowNs;
  private final NodeView node = new NodeView("one", () -> nowNs);

  private static final class IdleClient implements SocketClient {
    @Override
    public void send(String text) {}

    @Override
    public void close() {}
  }

  private void report(String topic, String json) throws IOException {
    boolean _ = node.update(topic, new JsonMapper().readTree(json.replace('\'', '"')));
  }

  @Test
  void theRowShowsReadinessGapsAndStaleSlots() throws IOException {
    report("ready", "{'ready':false,'reason':'no shreds'}");
    report("gaps", "{'slots':7}");
    report("slots", "{'slots':[[9]],'staleSeconds':60}");
    JsonNode row = node.row();
    assertEquals("no shreds", row.get("notReady").asText());
    assertEquals(7, row.get("gapSlots").asLong());
    assertEquals(60, row.get("staleSeconds").asLong());
  }

  @Test
  void theGapsAreUnknownUntilTheyAreReported() throws IOException {
    report("traffic", "{'monotonicMs':1000,'in':0}");
    report("traffic", "{'monotonicMs':2000,'in':50}");
    assertEquals(50, node.row().get("inPerSecond").asLong());
    assertEquals(-1, node.row().get("gapSlots").asLong());
  }

  @Test
  void aNodeIsNotReadyBeforeItsFirstStatus() throws IOException {
    node.onConnect(new IdleClient(), "first");
    report("about", "{'sinceMs':1}");
    assertEquals("no status reported yet", node.row().get("notReady").asText());
    // Earlier releases do not send the topic `ready`.
    report("parts", "[]");
    assertEquals("", node.row().get("notReady").asText());
  }

  @Test
  void aNewProcessDoesNotInheritReadiness() throws IOException {
    node.onConnect(new IdleClient(), "first");
    report("parts", "[]");
    report("metrics", "'vexor_ready 1'");
    node.onConnect(new IdleClient(), "first");
    assertEquals("vexor_ready 1", node.metrics());
    assertEquals("", node.row().get("notReady").asText());
    node.onConnect(new IdleClient(), "second");
    assertEquals("", node.metrics());
    assertEquals("no status reported yet", node.row().get("notReady").asText());
  }

  @Test
  void aDeadNodeShowsOnlyItsLastReport() throws IOException {
    node.onConnect(new IdleClient(), "first");
    var viewer = new ReportQueue();
    node.addViewer(viewer);
    report("history", "{}");
    node.removeViewer(viewer);
    report("parts", "[]");
    nowNs += 3_600_000_000_000L;
    node.disconnectIfIdle(1);

    var later = new ReportQueue();
    node.addViewer(later);
    assertEquals(
        List.of("event: node", "event: parts"),
        later.drain().stream().map(event -> event.lines().findFirst().orElseThrow()).toList());
    long sinceMs = node.row().get("sinceMs").asLong();
    assertTrue(sinceMs <= System.currentTimeMillis() - 3_600_000, "the time of the last report");
  }

  @Test
  void aRestartDiscardsTheTopicsOfThePreviousProcess() throws IOException {
    report("about", "{'sinceMs':1}");
    report("slots", "{'slots':[[9]]}");
    report("about", "{'sinceMs':1}");
    assertEquals(9, node.row().get("slot").asLong());
    report("about", "{'sinceMs':2}");
    assertEquals(-1, node.row().get("slot").asLong());
    var viewer = new ReportQueue();
    node.addViewer(viewer);
    assertEquals(
        List.of("event: node", "event: about"),
        viewer.drain().stream().map(event -> event.lines().findFirst().orElseThrow()).toList());
  }
}
