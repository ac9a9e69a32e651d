package org.vexor.serve.dashboard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.node.IntNode;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.vexor.runtime.health.Problem;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.status.ComponentStatus.State;
import org.vexor.runtime.status.Components;
import org.vexor.runtime.status.Row;
import org.vexor.serve.http.SocketClient;

final class PageFeedTest {
  private final Components components = new Components();
  private final AtomicInteger value = new AtomicInteger(1);
  private final AtomicInteger pollCount = new AtomicInteger();
  private final PageFeed feed = new PageFeed("test", "1.2.3", components);

  private static final class RecordingClient implements SocketClient {
    final BlockingQueue<String> events = new LinkedBlockingQueue<>();

    @Override
    public void send(String text) {
      events.add(text);
    }

    @Override
    public void close() {}

    /// Waits for the next event of a topic, and discards the events of other topics.
    String next(String topic) throws InterruptedException {
      String event = "";
      while (event != null && !event.startsWith("event: " + topic + "\n")) {
        event = events.poll(2, TimeUnit.MINUTES);
      }
      return String.valueOf(event);
    }
  }

  @AfterEach
  void close() {
    feed.close();
  }

  @Test
  void broadcastsChangesAndPollsOnlyWithSubscribers() throws Exception {
    feed.add(
        "value",
        1,
        () -> {
          pollCount.incrementAndGet();
          return IntNode.valueOf(value.get());
        });
    assertEquals(0, pollCount.get());
    var first = new RecordingClient();
    feed.subscribe(first);
    assertEquals("event: value\ndata: 1\n\n", first.next("value"));
    var second = new RecordingClient();
    feed.subscribe(second);
    assertEquals("event: value\ndata: 1\n\n", second.next("value"));
    value.set(2);
    assertEquals("event: value\ndata: 2\n\n", first.next("value"));
    assertEquals("event: value\ndata: 2\n\n", second.next("value"));
    feed.onDisconnect(first);
    assertFalse(second.events.stream().anyMatch(event -> event.startsWith("event: value")));
  }

  @Test
  void publishesOtherTopicsWhenOneThrows() throws Exception {
    feed.add(
        "broken",
        1,
        () -> {
          throw new IllegalStateException("simulated failure");
        });
    feed.add("value", 1, () -> IntNode.valueOf(value.get()));
    var client = new RecordingClient();
    feed.subscribe(client);
    assertEquals("event: value\ndata: 1\n\n", client.next("value"));
  }

  @Test
  void flagsComponentsThatNeedAction() {
    components.add(
        () ->
            List.of(
                Row.backend("AF_XDP").reason("no rights").state(State.OFF, "setcap").build(),
                new ComponentStatus("TVU", State.DEGRADED, "drops", "", "more memory")));
    var json = PartsJson.of(components.status());
    // The field `now` is true for a component that the dashboard shows as an alert.
    assertFalse(
        json.at("/0/now").asBoolean(), "a packet backend that is off must not raise an alert");
    assertTrue(json.at("/1/now").asBoolean());
  }

  @Test
  void readinessNamesTheRowOfAnOutage() {
    var outage = new Problem(Problem.Kind.RPC_OUTAGE, "silent", "");
    components.add(() -> Row.ifPresent("Leaders", Optional.of(outage)));
    assertEquals(
        "Leaders",
        feed.readiness(Optional.of(outage.causing("no slot"))).path("component").asText());
    assertEquals("", feed.readiness(Optional.of(Problem.of("other"))).path("component").asText());
  }

  @Test
  void aProgramIsStartingOnlyUntilItWasReady() {
    Optional<Problem> problem = Optional.of(Problem.of("no block yet"));
    assertEquals("startup", feed.readiness(problem).path("component").asText());
    var _ = feed.readiness(Optional.empty());
    assertEquals("", feed.readiness(problem).path("component").asText());
  }

  @Test
  void thePageResourcesLoad() throws IOException {
    assertTrue(new MonitoringSources(feed, _ -> {}, Optional::empty).site() != null);
  }
}
