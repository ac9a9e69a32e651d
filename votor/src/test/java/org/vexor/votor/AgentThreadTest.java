package org.vexor.votor;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.vexor.solana.Pubkey;
import org.vexor.testkit.Await;

final class AgentThreadTest {
  /// Keeps the task queue busy with a task that resubmits itself, and checks that `close` still
  /// returns. The agent's thread checks for shutdown in the same loop that runs the vote timers, so
  /// this also shows that the timers keep running.
  @Test
  void aQueueThatNeverEmptiesDoesNotStarveTimersOrShutdown() throws InterruptedException {
    var setup =
        VotorSetup.listener(
            Pubkey.ZERO,
            TestValidators.SHRED_VERSION,
            _ -> Optional.empty(),
            VotorSetup.UNKNOWN_ROOT);
    var thread = AgentThread.unstarted(setup, _ -> {}, new VotorListener() {});
    thread.startThread();
    var keepResubmitting = new AtomicBoolean(true);
    var started = new CountDownLatch(1);
    thread.submit(
        new Consumer<>() {
          @Override
          public void accept(VotorAgent agent) {
            started.countDown();
            if (keepResubmitting.get()) {
              thread.submit(this);
            }
          }
        });
    try {
      started.await();
      CompletableFuture<Void> closed = CompletableFuture.runAsync(thread::close);
      Await.until("close to return", closed::isDone);
      closed.join();
    } finally {
      keepResubmitting.set(false);
    }
  }
}
