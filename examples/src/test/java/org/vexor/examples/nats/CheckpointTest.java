package org.vexor.examples.nats;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.vexor.examples.nats.Checkpoint.Gap;

/// Tests how blocks and gaps change a consumer's checkpoint.
final class CheckpointTest {
  @Test
  void aLateBlockShrinksEveryGapThatItSpansAndKeepsTheNextSlot() {
    Checkpoint checkpoint = Checkpoint.at(10).afterGap(10, 12).afterGap(13, 16).afterBlock(17, 16);
    assertEquals(
        new Checkpoint(18, List.of(new Gap(10, 11), new Gap(15, 16))),
        checkpoint.afterBlock(14, 11));
  }
}
