package org.vexor.runtime.supervisor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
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
  void aWorkerThatWaitsForItsDiskIsStalledOnlyAfterMinutes() {
    supervisor.addDiskWorker(
        Worker.parking(
            Worker.agent(
                "ledger",
                () -> {
                  throw new IllegalStateException("no duty cycle ends");
                }),
            () -> {}));
    advanceSeconds(170);
    assertEquals(Optional.empty(), supervisor.notReadyReason());
    advanceSeconds(20);
    assertTrue(supervisor.notReadyReason().isPresent());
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

  @Test
  void closeInterruptsABlockedWorkerAndWaitsForIt() {
    var thread = new CompletableFuture<Thread>();
    var wasTold = new AtomicBoolean();
    supervisor.add(
        Worker.parking(
            Worker.agent("blocked", () -> 0),
            () -> {
              thread.complete(Thread.currentThread());
              while (!Thread.interrupted()) {
                LockSupport.park();
              }
              wasTold.set(supervisor.hasInterrupted());
            }));
    supervisor.start();
    Thread worker = thread.join();
    Thread.currentThread().interrupt();
    supervisor.close();
    assertTrue(Thread.interrupted());
    assertFalse(worker.isAlive());
    assertTrue(wasTold.get());
  }

  @Test
  void noWorkerRunsAfterOneHasClosedTheSupervisor() {
    supervisor.add(Worker.parking(Worker.agent("later", () -> 1), () -> {}));
    supervisor.add(
        Worker.parking(
            Worker.agent(
                "closing",
                () -> {
                  supervisor.close();
                  return 0;
                }),
            () -> {}));
    assertEquals(0, supervisor.doWork());
  }
}
