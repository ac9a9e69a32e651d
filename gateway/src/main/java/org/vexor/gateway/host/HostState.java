package org.vexor.gateway.host;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.vexor.linux.KernelException;
import org.vexor.linux.netlink.Change;
import org.vexor.linux.netlink.ChangeEvents;
import org.vexor.linux.process.EventFd;
import org.vexor.linux.process.PollSet;
import org.vexor.runtime.health.JobHealth;
import org.vexor.runtime.health.Problem;

/// Keeps the host's routes, rules, nftables tables and other settings in their wanted state. One
/// thread compares them with the host, restores them, and logs what it restored. Thread-safe.
public final class HostState implements AutoCloseable {
  /// The interval of a setting that is checked only when a link, an address, a route or a policy
  /// rule changes.
  public static final Duration ON_CHANGE = Duration.ofDays(365);

  private static final long TICK_NS = Duration.ofSeconds(1).toNanos();

  /// The pause after a round, as a multiple of its duration. It bounds the CPU use on a host whose
  /// routes change constantly.
  private static final int PAUSE_FACTOR = 4;

  /// The pause after a round that restored something. `wg-quick down` deletes rules like ours until
  /// its own is gone, and would never finish if they came back at once.
  private static final long BACKOFF_NS = Duration.ofMillis(200).toNanos();

  private final Consumer<String> warnings;
  private final ChangeEvents events = ChangeEvents.open();
  private final EventFd wakeUp = new EventFd();
  private final List<Entry> entries = new CopyOnWriteArrayList<>();
  private final JobHealth job = new JobHealth("no check of the host's settings", System::nanoTime);
  private final AtomicBoolean closed = new AtomicBoolean();
  private final CompletableFuture<Boolean> stopped = new CompletableFuture<>();
  private final Thread thread =
      Thread.ofPlatform().daemon().name("host-state").unstarted(this::run);

  /// A part of the wanted state. After [HostState#start], only the loop's thread uses it.
  @FunctionalInterface
  public interface Setting {
    /// Brings the host into the wanted state. After an exception, it is called in every round.
    ///
    /// @return whether another program had changed it
    boolean restore() throws IOException;

    /// Removes the setting from the host.
    default void close() {}
  }

  private static final class Entry {
    private final String name;
    private final Duration interval;
    private final Setting setting;
    private long checkedNs = System.nanoTime();
    private volatile Optional<String> failure = Optional.empty();

    Entry(String name, Duration interval, Setting setting) {
      this.name = name;
      this.interval = interval;
      this.setting = setting;
    }
  }

  /// Creates a loop without settings, which sees the changes from now on.
  ///
  /// @param warnings receives each restoration, and each new failure
  public HostState(Consumer<String> warnings) {
    this.warnings = warnings;
  }

  /// Adds a setting. Settings are checked in this order, and closed in the reverse one.
  ///
  /// @param name for messages, such as `the policy rules`
  /// @param interval between the checks, or [#ON_CHANGE]
  public void keep(String name, Duration interval, Setting setting) {
    entries.add(new Entry(name, interval, setting));
  }

  /// Closes a setting, and no longer keeps it. Call it on the loop's thread.
  public void remove(Setting setting) {
    entries.removeIf(entry -> entry.setting.equals(setting));
    setting.close();
    wake(); // the current round may skip an entry
  }

  /// Starts the loop, in the calling thread's network namespace.
  public void start() {
    job.succeeded();
    thread.start();
  }

  /// Has all settings checked at once.
  public synchronized void wake() {
    if (wakeUp.file().isOpen()) {
      wakeUp.signal();
    }
  }

  /// Why the host is not in the wanted state; empty if it is.
  public Optional<Problem> problem() {
    String action = "restart Vexor if this persists";
    return entries.stream()
        .flatMap(entry -> entry.failure.stream())
        .findFirst()
        .map(reason -> new Problem(reason, action))
        .or(() -> job.problem(() -> new Problem("", action)));
  }

  private void run() {
    try (var descriptors = new PollSet(2)) {
      int _ = descriptors.add(events.file(), PollSet.POLLIN);
      int _ = descriptors.add(wakeUp.file(), PollSet.POLLIN);
      long tickNs = System.nanoTime() + TICK_NS;
      while (!closed.get()) {
        int _ = descriptors.await(Math.max(0, tickNs - System.nanoTime()));
        long startNs = System.nanoTime();
        boolean isTick = startNs - tickNs >= 0;
        tickNs = isTick ? startNs + TICK_NS : tickNs;
        boolean isWoken = wakeUp.drain();
        boolean hasChanged = (events.poll() & ~Change.NEIGHBOURS.bit()) != 0;
        boolean hasRestored = false;
        // By index, because a setting may add others.
        for (int i = 0; i < entries.size() && !closed.get(); i++) {
          Entry entry = entries.get(i);
          boolean isDue =
              entry.failure.isPresent() || startNs - entry.checkedNs >= entry.interval.toNanos();
          if (isWoken || (isTick && isDue) || (hasChanged && entry.interval.equals(ON_CHANGE))) {
            entry.checkedNs = startNs;
            hasRestored |= restore(entry);
          }
        }
        job.succeeded();
        long pauseNs = PAUSE_FACTOR * (System.nanoTime() - startNs);
        LockSupport.parkNanos(Math.clamp(pauseNs, hasRestored ? BACKOFF_NS : 0, TICK_NS));
      }
    } finally {
      stopped.complete(true);
    }
  }

  /// Returns whether another program had changed the setting.
  private boolean restore(Entry entry) {
    try {
      boolean wasChanged = entry.setting.restore();
      if (wasChanged) {
        warnings.accept("restored " + entry.name + ", which another program had changed");
      } else if (entry.failure.isPresent()) {
        warnings.accept("restored " + entry.name);
      }
      entry.failure = Optional.empty();
      return wasChanged;
    } catch (IOException | KernelException | IllegalStateException e) {
      String reason = "cannot maintain " + entry.name + ": " + e.getMessage();
      if (!entry.failure.equals(Optional.of(reason))) {
        warnings.accept(reason);
      }
      entry.failure = Optional.of(reason);
      return false;
    }
  }

  /// Stops the loop, and removes the settings. Idempotent.
  @Override
  public void close() {
    if (closed.getAndSet(true)) {
      return;
    }
    wake();
    LockSupport.unpark(thread);
    if (thread.isAlive()) {
      var _ = stopped.join(); // every command and lock has a timeout
    }
    synchronized (this) {
      wakeUp.close();
    }
    events.close();
    entries.reversed().forEach(entry -> entry.setting.close());
  }
}
