package org.vexor.runtime.supervisor;

import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import org.agrona.concurrent.Agent;
import org.apiguardian.api.API;
import org.vexor.packet.PacketEngine;

/// An agent, and how its thread waits for work.
///
/// @param idle called after every duty cycle with its work count; may block for up to a second
/// @param wakeup ends that wait, from any thread; the supervisor also unparks the thread
@API(status = API.Status.STABLE)
public record Worker(Agent agent, IntConsumer idle, Runnable wakeup, Policy policy) {
  /// The longest that a worker should wait in `idle`.
  public static final long MAX_IDLE_NS = TimeUnit.SECONDS.toNanos(1);

  /// How the supervisor handles an agent's exceptions and stalls.
  public enum Policy {
    /// The agent continues after an exception.
    RESUME,
    /// An exception may have corrupted its state, and fails the node.
    CRITICAL,
    /// As `RESUME`, for an agent that makes blocking calls: it is interrupted at shutdown, and only
    /// a wait of three minutes counts as a stall.
    BLOCKING
  }

  /// A worker that calls `await`, which parks the thread, after a duty cycle without work.
  public static Worker parking(Agent agent, Runnable await) {
    return new Worker(
        agent,
        work -> {
          if (work == 0) {
            await.run();
          }
        },
        () -> {},
        Policy.RESUME);
  }

  /// A worker that waits in its packet engine.
  public static Worker onEngine(Agent agent, PacketEngine engine, LongSupplier timeoutNs) {
    return new Worker(
        agent,
        parking(agent, () -> engine.await(timeoutNs.getAsLong())).idle(),
        engine::wakeup,
        Policy.RESUME);
  }

  /// An agent with nothing to close.
  public static Agent agent(String name, IntSupplier dutyCycle) {
    return new Agent() {
      @Override
      public int doWork() {
        return dutyCycle.getAsInt();
      }

      @Override
      public String roleName() {
        return name;
      }
    };
  }

  public Worker with(Policy other) {
    return new Worker(agent, idle, wakeup, other);
  }
}
