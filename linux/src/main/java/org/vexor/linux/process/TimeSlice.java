package org.vexor.linux.process;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import org.vexor.linux.Syscall;

/// The scheduler time slice of the calling platform thread (sched_setattr(2)). Since Linux 6.12, a
/// thread with a short slice can preempt on wakeup instead of waiting several milliseconds for the
/// running thread. Needs no privileges.
public final class TimeSlice {
  /// The kernel's minimum.
  public static final long SHORTEST_NS = 100_000;

  // struct sched_attr, first version
  private static final int BYTES = 48;
  private static final int POLICY = 4;
  private static final int RUNTIME = 24;
  private static final int SCHED_OTHER = 0;

  private TimeSlice() {}

  /// Requests a slice for this thread and those that it starts later.
  ///
  /// @return whether it took effect; false on older kernels, real-time threads and other operating
  ///   systems
  public static boolean set(long ns) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment attributes = arena.allocate(BYTES, Long.BYTES);
      if (!read(attributes) || attributes.get(JAVA_INT, POLICY) != SCHED_OTHER) {
        return false;
      }
      attributes.set(JAVA_LONG, RUNTIME, ns);
      return Syscall.SCHED_SETATTR.call(0, attributes.address(), 0) == 0 && get() == ns;
    }
  }

  /// Returns the calling thread's slice in nanoseconds, or 0 if it is unknown.
  public static long get() {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment attributes = arena.allocate(BYTES, Long.BYTES);
      return read(attributes) ? attributes.get(JAVA_LONG, RUNTIME) : 0;
    }
  }

  private static boolean read(MemorySegment attributes) {
    return System.getProperty("os.name", "").equals("Linux")
        && Syscall.SCHED_GETATTR.call(0, attributes.address(), BYTES, 0) == 0;
  }
}
