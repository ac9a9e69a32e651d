package org.vexor.tpu.leader;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.vexor.solana.Pubkey;
import org.vexor.solana.cluster.LeaderScheduleJson;

/// Tests the loader with epochs of four slots.
final class ScheduleLoaderTest {
  private static final Pubkey LEADER = Pubkey.of(new byte[Pubkey.LENGTH]);

  /// The assigned slot indexes of the next response; empty to fail the request.
  private String assigned = "0,1,2";

  private int requests;
  private long nowSeconds;
  private final ScheduleLoader<IOException> loader =
      new ScheduleLoader<>(
          epoch -> {
            requests++;
            if (assigned.isEmpty()) {
              throw new IOException("connection refused");
            }
            String json = "{\"" + LEADER + "\":[" + assigned + "]}";
            return Optional.of(LeaderScheduleJson.parse(json.getBytes(US_ASCII), 4 * epoch, 4));
          },
          () -> nowSeconds * 1_000_000_000L);

  @Test
  void refetchesWithBackoffAndKeepsTheMostCompleteSchedule() throws IOException {
    assertTrue(loader.load(0));
    assertTrue(loader.problem().orElseThrow().contains("epoch 0 is incomplete: 1 slots"));
    assertFalse(loader.load(0));
    assertEquals(1, requests);

    assigned = "0";
    nowSeconds = 1;
    assertFalse(loader.load(0));
    assertEquals(Optional.of(LEADER), loader.get(0).orElseThrow().leader(2));

    assigned = "";
    nowSeconds = 3;
    assertThrows(IOException.class, () -> loader.load(0));
    nowSeconds = 6;
    assertFalse(loader.load(0));

    assigned = "0,1,2,3";
    nowSeconds = 7;
    assertTrue(loader.load(0));
    assertEquals(Optional.empty(), loader.problem());
    nowSeconds = 1_000;
    assertFalse(loader.load(0));
    assertEquals(4, requests);
  }

  @Test
  void checksPastEpochsUntilTheyAreEvicted() throws IOException {
    assertTrue(loader.backfill(1, 2));
    assertTrue(loader.backfill(1, 2));
    loader.evictBefore(2);
    assertEquals(Optional.empty(), loader.problem(1));
    assertTrue(loader.problem(2).isPresent());
    assigned = "0,1,2,3";
    nowSeconds = 1;
    loader.reloadIncomplete();
    assertEquals(Optional.empty(), loader.problem());
    assertEquals(1, loader.values().size());
  }
}
