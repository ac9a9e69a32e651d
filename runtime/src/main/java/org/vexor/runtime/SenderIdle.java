package org.vexor.runtime;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;
import org.agrona.concurrent.Agent;
import org.vexor.runtime.supervisor.Worker;
import org.vexor.turbine.retransmit.RetransmitQueue;

/// Lets a sender sleep until its queue has a shred. After a busy cycle it first pauses briefly, so
/// that shreds go out in batches, the producer rarely has to wake it, and the engine completes its
/// sends.
final class SenderIdle implements IntConsumer {
  private static final long PAUSE_NS = TimeUnit.MICROSECONDS.toNanos(200);
  private static final int PAUSES = 4;
  private final RetransmitQueue queue;
  private int pausesLeft;

  private SenderIdle(RetransmitQueue queue) {
    this.queue = queue;
  }

  static Worker worker(Agent agent, RetransmitQueue queue) {
    return new Worker(agent, new SenderIdle(queue), () -> {}, Worker.Policy.RESUME);
  }

  @Override
  public void accept(int work) {
    if (work > 0) {
      pausesLeft = PAUSES;
    } else if (pausesLeft > 0) {
      pausesLeft--;
      LockSupport.parkNanos(PAUSE_NS);
    } else {
      queue.await(Worker.MAX_IDLE_NS);
    }
  }
}
