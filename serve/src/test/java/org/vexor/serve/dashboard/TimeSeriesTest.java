package org.vexor.serve.dashboard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import org.junit.jupiter.api.Test;

final class TimeSeriesTest {
  @Test
  void keepsTenMinutesOfRates() {
    var history = new TimeSeries();
    for (long second = 2; second <= 1_000; second += 2) {
      history.sample(
          second * 1_000_000_000,
          second * 1_000,
          JsonNodeFactory.instance
                  .objectNode()
                  .<JsonNode>set(
                      "traffic", JsonNodeFactory.instance.objectNode().put("in", 7 * second))
              ::path);
    }
    // Ten minutes are 300 samples, 2 s apart: those taken from second 402 to second 1,000. The
    // total `in` grows by 7 per second, and `repair` was never supplied.
    assertEquals(402, history.json().at("/time/0").asLong());
    assertEquals(7, history.json().at("/in/299").asLong());
    assertTrue(history.json().at("/repair/299").isNull());
  }

  @Test
  void theLagIsUnknownWhileTheSlotsAreStale() {
    var history = new TimeSeries();
    var topics = JsonNodeFactory.instance.objectNode();
    topics.putObject("chain").put("lag", 1);
    history.sample(2_000_000_000L, 2_000, topics::path);
    topics.putObject("slots").put("staleSeconds", 10);
    history.sample(4_000_000_000L, 4_000, topics::path);
    assertEquals("[1,null]", history.json().get("lag").toString());
  }

  @Test
  void eachSourceHasItsRateAndTheDelayIsUnknownWithoutSubscribers() {
    var history = new TimeSeries();
    var topics = JsonNodeFactory.instance.objectNode();
    var source = topics.putArray("sources").addObject().put("name", "feed").put("shreds", 10);
    history.sample(2_000_000_000L, 2_000, topics::path);
    source.put("shreds", 110);
    topics.putObject("chain").put("delayP50Us", 450);
    history.sample(4_000_000_000L, 4_000, topics::path);
    assertEquals("[null,50]", history.json().get("source feed").toString());
    assertEquals("[null,450]", history.json().get("delayP50Us").toString());
  }

  @Test
  void ratesIgnoreStepsOfTheWallClock() {
    var history = new TimeSeries();
    long[] unixMs = {5_000_000, 8_602_000, 5_004_000};
    for (int i = 0; i < unixMs.length; i++) {
      history.sample(
          i * 2_000_000_000L,
          unixMs[i],
          JsonNodeFactory.instance
                  .objectNode()
                  .<JsonNode>set("traffic", JsonNodeFactory.instance.objectNode().put("in", 14 * i))
              ::path);
      assertEquals(
          i == 0 ? 0 : 7, history.json().get("in").valueStream().toList().getLast().asLong());
    }
    assertEquals("[5004]", history.json().get("time").toString());
  }
}
