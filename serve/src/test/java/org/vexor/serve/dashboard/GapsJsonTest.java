package org.vexor.serve.dashboard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.vexor.serve.stream.history.GapLog;
import org.vexor.turbine.store.ChainEntry.Gap;
import org.vexor.turbine.store.ChainEntry.Reason;

final class GapsJsonTest {
  private final GapLog streams = new GapLog();
  private long nowNs;
  private final GapsJson gaps = new GapsJson(streams::snapshot, () -> nowNs);

  @Test
  void aGapKeepsItsRangeAndReason() {
    gaps.onChainEntry(new Gap(11, 13, Reason.UNAVAILABLE));
    nowNs += TimeUnit.DAYS.toNanos(1);
    assertEquals(
        """
        [{"first_slot":11,"last_slot":13,"reason":"unavailable",\
        "description":"gap in slots 11 to 13: no peer served the missing blocks in time",\
        "scope":"chain","ageSeconds":86400}]\
        """,
        gaps.get().get("recent").toString());
  }

  @Test
  void theListIsBoundedAndTheTotalsAreNot() {
    for (long slot = 0; slot < 1_000; slot += 10) {
      gaps.onChainEntry(new Gap(slot, slot + 2, Reason.REPAIR_DISABLED));
    }
    JsonNode json = gaps.get();
    assertEquals(100, json.get("gaps").asLong());
    assertEquals(300, json.get("slots").asLong());
    assertEquals(20, json.get("recent").size());
    assertEquals(990, json.at("/recent/0/first_slot").asLong());
  }

  @Test
  void aGapOfManySubscribersIsListedOnceAndIsNoGapOfTheChain() {
    streams.add(new Gap(5, 5, Reason.OVERLOADED), 0);
    streams.add(new Gap(5, 5, Reason.OVERLOADED), 0);
    JsonNode json = gaps.get();
    assertEquals(2, json.get("streamGaps").asLong());
    assertEquals(0, json.get("slots").asLong());
    assertEquals(List.of("streams"), json.get("recent").findValuesAsText("scope"));
  }

  @Test
  void includesTheGapsOfEarlierRuns() {
    gaps.load(() -> List.of(new Gap(1, 4, Reason.BACKFILL_LIMIT)));
    gaps.onChainEntry(new Gap(9, 9, Reason.UNAVAILABLE));
    JsonNode json = gaps.get();
    assertEquals(5, json.get("slots").asLong());
    assertEquals(1, json.at("/recent/1/first_slot").asLong());
    assertFalse(json.at("/recent/1").has("ageSeconds"));
  }

  @Test
  void anUnreadableLedgerIsReported() {
    gaps.load(
        () -> {
          throw new IOException("Input/output error");
        });
    assertTrue(gaps.get().get("error").asText().contains("Input/output error"));
  }
}
