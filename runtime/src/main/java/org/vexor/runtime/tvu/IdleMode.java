package org.vexor.runtime.tvu;

import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.BusySpinIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.YieldingIdleStrategy;
import org.vexor.packet.ModeratedWait;
import org.vexor.packet.PacketEngine;

/// What a thread does when there is nothing to do: the less it sleeps, the sooner it sees the next
/// packet, and the more of a core it takes.
public enum IdleMode {
  /// Blocks until a packet arrives, with short pauses at high rates; see [ModeratedWait]. A thread
  /// that reads a queue backs off.
  SLEEP("sleep"),
  /// Spins, then yields, then sleeps for up to a millisecond.
  BACKOFF("backoff"),
  /// Lets other threads run.
  YIELD("yield"),
  /// Takes a whole core.
  SPIN("spin");

  /// Between datagrams the thread sleeps in the engine, and looks after old slots this often.
  private static final long SLEEP_NS = 50_000_000;

  private final String word;

  IdleMode(String word) {
    this.word = word;
  }

  /// The word for it on the command line.
  public String word() {
    return word;
  }

  /// For the thread that drives `engine`.
  public IdleStrategy forEngine(PacketEngine engine) {
    return this == SLEEP ? new EngineSleep(new ModeratedWait(engine)) : forQueue();
  }

  /// For a thread that waits for another one.
  public IdleStrategy forQueue() {
    return switch (this) {
      case SLEEP, BACKOFF -> new BackoffIdleStrategy();
      case YIELD -> YieldingIdleStrategy.INSTANCE;
      case SPIN -> BusySpinIdleStrategy.INSTANCE;
    };
  }

  private record EngineSleep(ModeratedWait moderated) implements IdleStrategy {
    @Override
    public void idle(int workCount) {
      moderated.idle(workCount, SLEEP_NS);
    }

    @Override
    public void idle() {
      idle(0);
    }

    @Override
    public void reset() {}
  }
}
