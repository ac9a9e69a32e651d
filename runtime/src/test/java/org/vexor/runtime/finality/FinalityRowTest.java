package org.vexor.runtime.finality;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.vexor.runtime.health.Problem;
import org.vexor.solana.entry.BlockComponent;

/// Tests when finality counts as working, and when consumers must not wait for it.
final class FinalityRowTest extends FinalityFixture {
  @Test
  void onlyALastingStallMakesTheNodeNotReady() {
    var row = new FinalityRow(tracker.metrics(), source, () -> head, Optional::empty);
    receive(block(10, forgedCertificate(9)));
    receive(11, 12);
    advanceMs(14_000);
    assertEquals(Optional.empty(), row.readinessProblem().map(Problem::reason));
    advanceMs(60_000);
    assertEquals(
        Optional.of("no current block finalized for 74 s: no new certificate has arrived"),
        row.readinessProblem().map(Problem::reason));
    assertEquals(Optional.empty(), row.failure(), "consumers wait through an outage");
  }

  @Test
  void blocksWithoutAValidCertificateAreAFailureAfter30Seconds() {
    var row = new FinalityRow(tracker.metrics(), source, () -> head, Optional::empty);
    for (long slot = 10; slot < 170; slot++) {
      assertEquals(slot > 160, row.failure().isPresent(), "slot " + slot);
      receive(block(slot, slot % 50 == 0 ? forgedCertificate(slot - 1) : Optional.empty()));
    }
    assertEquals(Optional.of("certificates failed verification: 3"), row.failure());
    receive(170, 170);
    assertEquals(Optional.empty(), row.failure());
  }

  @Test
  void blocksFarBehindTheShredsAreNoSuccess() {
    tracker.metrics().compareWith(() -> head);
    var row = new FinalityRow(tracker.metrics(), source, () -> head, Optional::empty);
    receive(10, 12);
    head = 500;
    receive(13, 100);
    assertEquals(
        Optional.of(
            "no current block finalized for 17 s: finalized blocks are 401 slots behind the cluster"),
        row.readinessProblem().map(Problem::reason));
  }

  @Test
  void unreadableBlocksAreNotTakenForTower() {
    var row = new FinalityRow(tracker.metrics(), source, () -> head, Optional::empty);
    for (long slot = 10; slot < 170; slot++) {
      receive(block(slot, new BlockComponent.Unknown(9, 0)));
    }
    assertEquals(Optional.of("blocks have a format that this release cannot read"), row.failure());
    assertTrue(row.readinessProblem().map(Problem::reason).isPresent());
    assertEquals("upgrade Vexor", row().action());
  }
}
