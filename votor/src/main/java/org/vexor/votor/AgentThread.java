package org.vexor.votor;

import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;

/// Gives a [VotorAgent] a thread and the time. Methods are for any thread and do not wait.
public final class AgentThread implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(AgentThread.class.getName());
  private static final int QUEUE = 16_384;
  private static final long VOTER_SLEEP_MS = 5;

  /// A listener has no vote timers.
  private static final long LISTENER_SLEEP_MS = 100;

  private final BlockingQueue<Consumer<VotorAgent>> tasks = new ArrayBlockingQueue<>(QUEUE);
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

  /// Starts it.
  ///
  /// @param broadcast sends a datagram to all peers, once, and keeps it as it is
  public static AgentThread start(
      VotorSetup setup, Consumer<byte[]> broadcast, VotorListener listener) {
    var thread =
        new AgentThread(
            new VotorAgent(setup, broadcast, listener, System.nanoTime()),
            setup.voter().isPresent() ? VOTER_SLEEP_MS : LISTENER_SLEEP_MS);
    thread.thread.start();
    return thread;
  }

  /// Has something done with the agent, unless it is far behind: then that is dropped and counted.
  public void submit(Consumer<VotorAgent> task) {
    if (!tasks.offer(task)) {
      shed.increment();
    }
  }

  /// What was dropped, as the agent was too slow for it.
  public long shed() {
    return shed.sum();
  }

  private void run() {
    while (!closed) {
      attempt(consensus -> consensus.doWork(System.nanoTime()));
      try {
        Consumer<VotorAgent> task = tasks.poll(sleepMs, TimeUnit.MILLISECONDS);
        while (task != null) {
          attempt(task);
          task = tasks.poll();
        }
      } catch (InterruptedException _) {
        return;
      }
    }
  }

  /// One message that fails is no reason to hear no other.
  private void attempt(Consumer<VotorAgent> task) {
    try {
      task.accept(agent);
    } catch (RuntimeException e) {
      LOG.log(System.Logger.Level.ERROR, "Votor skipped a message or block after an exception", e);
    }
  }

  /// Ends the thread. Not from the agent's listener.
  @Override
  public void close() {
    // Not interrupted: that would close the file of the history under a vote.
    closed = true;
    try {
      thread.join();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
