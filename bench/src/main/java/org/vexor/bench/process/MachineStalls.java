package org.vexor.bench.process;

import java.io.IOException;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import org.vexor.linux.process.Affinity;

/// Records when the machine itself stalls, as a virtual machine does. On each CPU, a real-time
/// thread sleeps in a loop and notes when it wakes late. Thread-safe.
public final class MachineStalls implements AutoCloseable {
  private static final long SLEEP_NS = 2_000_000;
  private static final long MIN_STALL_NS = 1_000_000;

  private final Queue<Pause> stalls = new ConcurrentLinkedQueue<>();
  private volatile boolean isRealTime = true;
  private volatile boolean isClosed;

  public MachineStalls() {
    Affinity.get().stream()
        .forEach(cpu -> Thread.ofPlatform().name("stalls-" + cpu).daemon().start(() -> watch(cpu)));
  }

  /// Gives the calling thread a real-time priority, and returns false if that is not permitted.
  public static boolean setRealTime(int priority) {
    try {
      String thread = Path.of("/proc/thread-self").toRealPath().getFileName().toString();
      Commands.run("chrt", "--fifo", "--pid", Integer.toString(priority), thread);
      return true;
    } catch (IOException e) {
      System.err.println(
          "WARNING: " + e.getMessage() + "; run as root to exclude the machine's stalls");
      return false;
    }
  }

  private void watch(int cpu) {
    var cpus = new BitSet();
    cpus.set(cpu);
    Affinity.set(cpus);
    if (!setRealTime(2)) {
      isRealTime = false;
    }
    for (long fromNs = System.nanoTime(); isRealTime && !isClosed; ) {
      LockSupport.parkNanos(SLEEP_NS);
      long toNs = System.nanoTime();
      if (toNs - fromNs > SLEEP_NS + MIN_STALL_NS) {
        stalls.add(new Pause(fromNs, toNs));
      }
      fromNs = toNs;
    }
  }

  /// The stalls so far, including this JVM's pauses; empty if they cannot be measured.
  public Optional<List<Pause>> stalls() {
    return isRealTime ? Optional.of(List.copyOf(stalls)) : Optional.empty();
  }

  @Override
  public void close() {
    isClosed = true;
  }
}
