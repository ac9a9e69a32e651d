package org.vexor.linux.process;

import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.BitSet;
import org.vexor.linux.Syscall;

/// The CPU affinity of the calling platform thread (sched_setaffinity(2)).
public final class Affinity {
  /// Covers the kernel's largest NR_CPUS; an oversized mask is accepted.
  private static final int MASK_BYTES = 1024;

  private Affinity() {}

  /// Pins the calling thread to a set of CPUs.
  ///
  /// @param processors CPU numbers as in /proc/cpuinfo
  /// @throws org.vexor.linux.KernelException EINVAL if none of them is available
  public static void set(BitSet processors) {
    if (processors.length() > MASK_BYTES * 8) {
      throw new IllegalArgumentException("no such CPU: " + (processors.length() - 1));
    }
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment mask = arena.allocate(MASK_BYTES, Long.BYTES);
      long[] words = processors.toLongArray();
      MemorySegment.copy(words, 0, mask, JAVA_LONG, 0, words.length);
      Syscall.SCHED_SETAFFINITY.check(
          Syscall.SCHED_SETAFFINITY.call(0, MASK_BYTES, mask.address()),
          "pinning thread " + Thread.currentThread().getName() + " to CPUs " + processors,
          "choose CPUs that are online and in this cgroup's cpuset");
    }
  }

  /// Returns the CPUs on which the calling thread may run.
  public static BitSet get() {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment mask = arena.allocate(MASK_BYTES, Long.BYTES);
      Syscall.SCHED_GETAFFINITY.check(
          Syscall.SCHED_GETAFFINITY.call(0, MASK_BYTES, mask.address()),
          "reading the CPU affinity");
      return BitSet.valueOf(mask.toArray(JAVA_LONG));
    }
  }
}
