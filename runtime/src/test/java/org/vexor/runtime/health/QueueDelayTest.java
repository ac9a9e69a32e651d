package org.vexor.runtime.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.Queue;
import org.agrona.concurrent.Agent;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Compares the estimate with the true delay of a simulated queue.
final class QueueDelayTest {
  private static final long STEP_NS = 10_000_000;
  private static final int STEPS_PER_SECOND = 100;
  private static final int SHREDS_PER_STEP = 50;

  private record Shred(long slot, long arrivalNs) {}

  private final Queue<Shred> socket = new ArrayDeque<>();
  private long nowNs;
  private long slotNs = 200_000_000;
  private long clusterNs;
  private long newestSlot = -1;
  private long packets;
  private int capacity;
  private int junkPerStep;

  private final QueueDelay delay =
      new QueueDelay(() -> nowNs, () -> newestSlot, () -> packets, () -> slotNs);
  private final Agent stage =
      delay.watch(
          new Agent() {
            @Override
            public int doWork() {
              int work = Math.min(capacity, socket.size());
              for (int i = 0; i < work; i++) {
                newestSlot = socket.remove().slot();
              }
              packets += work + junkPerStep;
              return work + junkPerStep;
            }

            @Override
            public String roleName() {
              return "tvu";
            }
          });

  @ParameterizedTest
  @ValueSource(ints = {200, 400})
  void followsTheDelayOfASlowReceiverAndItsRecovery(int slotMs) throws Exception {
    slotNs = slotMs * 1_000_000L;
    run(30, SHREDS_PER_STEP, 100);
    assertEquals(0, delay.delayNs());

    run(20, SHREDS_PER_STEP, 30);
    assertEquals(8e9, (double) (nowNs - socket.element().arrivalNs()), 1e8);
    assertEquals(8e9, (double) delay.delayNs(), 1e9);
    assertTrue(Math.abs(clusterNs / slotNs - delay.arrivingSlot()) <= 4);

    run(10, SHREDS_PER_STEP, 100);
    assertEquals(0, delay.delayNs());
    assertEquals(newestSlot, delay.arrivingSlot());
  }

  @ParameterizedTest
  @ValueSource(ints = {200, 400})
  void followsTheDelayOfAReceiverThatNeverKeptUp(int slotMs) throws Exception {
    slotNs = slotMs * 1_000_000L;
    run(60, SHREDS_PER_STEP, 45);
    assertEquals(6e9, (double) delay.delayNs(), 1e9);
  }

  @Test
  void aHaltedClusterIsNoDelay() throws Exception {
    run(10, SHREDS_PER_STEP, 100);
    run(120, 0, 100);
    assertEquals(0, delay.delayNs());
    assertEquals(newestSlot, delay.arrivingSlot());
  }

  @Test
  void aFloodDuringAHaltIsNoLongDelay() throws Exception {
    run(10, SHREDS_PER_STEP, 100);
    junkPerStep = 10_000;
    run(120, 0, 100);
    assertTrue(delay.delayNs() < 300_000_000, () -> delay.delayNs() + " ns");
  }

  @Test
  void aReceiverThatIsNeverIdleButKeepsUpHasNoDelay() throws Exception {
    run(30, SHREDS_PER_STEP, 100);
    junkPerStep = 1;
    run(10, SHREDS_PER_STEP, 100);
    assertTrue(delay.delayNs() < 300_000_000, () -> delay.delayNs() + " ns");
  }

  private void run(int seconds, int arrivalsPerStep, int capacityPerStep) throws Exception {
    capacity = capacityPerStep;
    for (int step = 1; step <= seconds * STEPS_PER_SECOND; step++) {
      nowNs += STEP_NS;
      clusterNs += arrivalsPerStep > 0 ? STEP_NS : 0;
      for (int i = 0; i < arrivalsPerStep; i++) {
        socket.add(new Shred(clusterNs / slotNs, nowNs));
      }
      int _ = stage.doWork();
      if (socket.isEmpty()) {
        int _ = stage.doWork();
      }
      if (step % STEPS_PER_SECOND == 0) {
        delay.tick();
      }
    }
  }
}
