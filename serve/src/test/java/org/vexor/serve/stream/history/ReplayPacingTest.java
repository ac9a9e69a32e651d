package org.vexor.serve.stream.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// No paced turn runs unless a test runs it.
final class ReplayPacingTest {
  private FeedRig rig;

  @BeforeEach
  void open(@TempDir Path directory) throws IOException {
    rig = new FeedRig(directory, true, 1 << 20, 1 << 20);
    rig.holdsPacedTasks = true;
    rig.storeChain(10, 40);
  }

  @AfterEach
  void close() {
    rig.close();
  }

  @Test
  void aReplayAloneIsNotPaced() {
    rig.tick(1);
    assertTrue(rig.start(10, true).trace().endsWith("C40 F40"));
  }

  @Test
  void consumersThatAreUpToDateComeFirst() throws IOException {
    var live = rig.startLive();
    var finalized = rig.start(41, true);
    rig.tick(1);
    var replay = rig.start(10, true);
    rig.finalizeBlock(rig.receive(41, 40));
    assertEquals("C41 F41", live.trace());
    assertEquals("C41 F41", finalized.trace());
    assertEquals("", replay.trace());

    while (!rig.pacedTasks.isEmpty()) {
      rig.run(rig.pacedTasks.remove());
    }
    assertTrue(replay.trace().matches("C10 F10 .* C41 F41"), replay.trace());
  }

  @Test
  void aConsumerOfLowPriorityGetsALiveEventLast() throws IOException {
    var low = rig.startLive();
    low.isLowPriority = true;
    var normal = rig.startLive();
    rig.tick(1);
    rig.receive(41, 40);
    assertEquals(List.of(normal, low), rig.completions);
  }

  @Test
  void aReplayOfLowPriorityHasNoMinimumSpeed() throws IOException {
    rig.startLive();
    rig.tick(1);
    var low = lowPriority();
    rig.run(() -> rig.feed.start(low, OptionalLong.of(10), true));
    for (long slot = 41; slot <= 150; slot++) {
      rig.finalizeBlock(rig.receive(slot, slot - 1));
      rig.tick(1);
    }
    assertEquals("", low.trace());
    while (!rig.pacedTasks.isEmpty()) {
      rig.run(rig.pacedTasks.remove());
    }
    assertTrue(low.trace().matches("C10 F10 .* C150 F150"), low.trace());
  }

  @Test
  void aReplayOvertakesThoseOfLowPriority() {
    var normal = new FeedRig.Consumer();
    rig.run(
        () -> {
          for (int slot = 10; slot < 30; slot++) {
            rig.feed.start(lowPriority(), OptionalLong.of(slot), true);
          }
          rig.feed.start(normal, OptionalLong.of(35), true);
        });
    assertTrue(rig.completions.indexOf(normal) < 10, () -> "" + rig.completions.indexOf(normal));
  }

  private static FeedRig.Consumer lowPriority() {
    var consumer = new FeedRig.Consumer();
    consumer.isLowPriority = true;
    return consumer;
  }

  @Test
  void aReplayCatchesUpHoweverFewPacedTurnsItGets() throws IOException {
    rig.startLive();
    rig.tick(1);
    var replay = rig.start(10, true);
    for (long slot = 41; slot <= 150; slot++) {
      rig.finalizeBlock(rig.receive(slot, slot - 1));
      rig.tick(1);
    }
    assertTrue(replay.trace().endsWith("C150 F150"), replay.trace());
  }
}
