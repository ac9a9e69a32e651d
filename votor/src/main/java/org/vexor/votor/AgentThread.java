package org.vexor.votor;

import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.vexor.base.Shutdown;

/// Runs a [VotorAgent] on its own thread with the system clock. Thread-safe; only [#close] blocks.
public final class AgentThread implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(AgentThread.class.getName());
  private static final int QUEUE_CAPACITY = 16_384;

  /// The maximum wait for a task on a voting node, and so the resolution of its vote timers.
  private static final long VOTER_SLEEP_MS = 5;

  /// The maximum number of tasks between two calls of [VotorAgent#doWork], so that a backlog delays
  /// neither the vote timers nor shutdown.
  private static final int MAX_BATCH = 64;

  /// The maximum wait for a task on a non-voting node, which has no vote timers to run.
  private static final long NON_VOTER_SLEEP_MS = 100;

  private final BlockingQueue<Consumer<VotorAgent>> tasks =
      new ArrayBlockingQueue<>(QUEUE_CAPACITY);
  private final LongAdder shed = new LongAdder();
  private final VotorAgent agent;
  private final long sleepMs;
  private final Thread thread;
  private volatile boolean closed;

  private AgentThread(VotorAgent agent, long sleepMs) {
    this.sleepMs = sleepMs;
    this.agent = agent;
    this.thread = Thread.ofPlatform().name("votor").daemon().unstarted(this::run);
  }

  /// Creates the agent. Submitted tasks stay queued until [#startThread] is called.
  static AgentThread unstarted(
      VotorSetup setup, Consumer<byte[]> broadcast, VotorListener listener) {
    return new AgentThread(
        new VotorAgent(setup, broadcast, listener, System.nanoTime()),
        setup.voter().isPresent() ? VOTER_SLEEP_MS : NON_VOTER_SLEEP_MS);
  }

  void startThread() {
    thread.start();
  }

  /// Queues a task for the agent's thread. If the queue is full, the task is dropped and counted.
  public void submit(Consumer<VotorAgent> task) {
    if (!tasks.offer(task)) {
      shed.increment();
    }
  }

  /// Returns the number of tasks dropped because the queue was full.
  public long shed() {
    return shed.sum();
  }

  private void run() {
    while (!closed) {
      runSafely(votorAgent -> votorAgent.doWork(System.nanoTime()));
      try {
        Consumer<VotorAgent> task = tasks.poll(sleepMs, TimeUnit.MILLISECONDS);
        for (int count = 1; task != null && !closed; count++) {
          runSafely(task);
          task = count < MAX_BATCH ? tasks.poll() : null;
        }
      } catch (InterruptedException _) {
        return;
      }
    }
  }

  /// Runs a task and logs its exception, so that one bad message does not stop the thread.
  private void runSafely(Consumer<VotorAgent> task) {
    try {
      task.accept(agent);
    } catch (RuntimeException e) {
      LOG.log(System.Logger.Level.ERROR, "Votor skipped a message or block after an exception", e);
    }
  }

  /// Stops the thread and waits for it. Do not call it from the agent's listener.
  @Override
  public void close() {
    // Do not interrupt the thread: that would close the vote history's FileChannel during a write.
    closed = true;
    Shutdown.join(thread);
  }
}
