package org.vexor.serve.dashboard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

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
          JsonNodeFactory.instance.objectNode().put("in", 7 * second),
          JsonNodeFactory.instance.missingNode(),
          JsonNodeFactory.instance.missingNode());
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
    var none = JsonNodeFactory.instance.objectNode();
    var chain = JsonNodeFactory.instance.objectNode().put("lag", 1);
    history.sample(2_000_000_000L, 2_000, none, chain, none);
    history.sample(
        4_000_000_000L,
        4_000,
        none,
        chain,
        JsonNodeFactory.instance.objectNode().put("staleSeconds", 10));
    assertEquals("[1,null]", history.json().get("lag").toString());
  }

  @Test
  void ratesIgnoreStepsOfTheWallClock() {
    var history = new TimeSeries();
    long[] unixMs = {5_000_000, 8_602_000, 5_004_000};
    for (int i = 0; i < unixMs.length; i++) {
      history.sample(
          i * 2_000_000_000L,
          unixMs[i],
          JsonNodeFactory.instance.objectNode().put("in", 14 * i),
          JsonNodeFactory.instance.missingNode(),
          JsonNodeFactory.instance.missingNode());
      assertEquals(
          i == 0 ? 0 : 7, history.json().get("in").valueStream().toList().getLast().asLong());
    }
    assertEquals("[5004]", history.json().get("time").toString());
  }
}
