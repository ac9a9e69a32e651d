package org.vexor.runtime.supervisor;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;

final class SupervisorTest {
  private long nowNs;
  private final Supervisor supervisor = new Supervisor(() -> nowNs, (_, _) -> {});

  private void advanceSeconds(int seconds) {
    for (int i = 0; i < seconds; i++) {
      nowNs += 1_000_000_000;
      supervisor.doWork();
    }
  }

  @Test
  void aBlockedEventLoopIsReportedUntilItRunsAgain() {
    List<Runnable> queue = new ArrayList<>();
    supervisor.watch("loop", queue::add);
    advanceSeconds(6);
    assertEquals(Optional.of("thread loop has been stalled for 6 s"), supervisor.notReadyReason());
    assertEquals(1, queue.size());
    queue.removeFirst().run();
    assertEquals(Optional.empty(), supervisor.notReadyReason());
  }

  @Test
  void aTerminatedEventLoopIsAFailure() {
    supervisor.watch(
        "loop",
        _ -> {
          throw new RejectedExecutionException();
        });
    advanceSeconds(1);
    assertEquals(
        "thread loop has terminated",
        supervisor.failure().toCompletableFuture().join().getMessage());
  }
}
