package org.vexor.linux.process;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Set;
import org.vexor.linux.Syscall;

/// A temporary change to the calling thread's effective capabilities; closing it reverts the
/// change.
///
/// Capabilities belong to threads, and a new thread inherits its creator's. A program calls
/// [#lower] before it starts its threads, and the few operations that need a capability run inside
/// [#raise]. The permitted set does not change. Close it on the platform thread that created it.
public final class EffectiveCapabilities implements AutoCloseable {
  private static final int LINUX_CAPABILITY_VERSION_3 = 0x2008_0522;

  /// A header (version, pid), then effective, permitted and inheritable for each 32-bit half.
  private static final int WORDS = 8;

  private static final int EFFECTIVE = 2;
  private static final int PERMITTED = 3;
  private static final int UPPER_HALF = 3;
  private static final EffectiveCapabilities UNCHANGED = new EffectiveCapabilities(0, false);

  /// What [#raise] makes effective: only what this process has lowered itself.
  private static volatile long lowered;

  private final long changed;
  private final boolean isRaised;

  private EffectiveCapabilities(long changed, boolean isRaised) {
    this.changed = changed;
    this.isRaised = isRaised;
  }

  /// Makes capabilities ineffective in this thread, and in the threads that it starts.
  ///
  /// @throws org.vexor.linux.KernelException if the kernel refuses
  public static EffectiveCapabilities lower(Set<Capability> capabilities) {
    long mask = capabilities.stream().mapToLong(each -> 1L << each.number()).sum();
    long changed = mask == 0 ? 0 : set(mask, false);
    synchronized (EffectiveCapabilities.class) {
      lowered |= changed;
    }
    return new EffectiveCapabilities(changed, false);
  }

  /// Makes the lowered capabilities effective in this thread. Makes no system call in a process
  /// that has lowered none.
  ///
  /// @throws org.vexor.linux.KernelException if the kernel refuses
  public static EffectiveCapabilities raise() {
    long mask = lowered;
    return mask == 0 ? UNCHANGED : new EffectiveCapabilities(set(mask, true), true);
  }

  /// Returns the bits that changed.
  private static long set(long mask, boolean isEffective) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment header = arena.allocate(JAVA_INT, WORDS);
      header.setAtIndex(JAVA_INT, 0, LINUX_CAPABILITY_VERSION_3);
      long data = header.address() + EFFECTIVE * Integer.BYTES;
      Syscall.CAPGET.check(Syscall.CAPGET.call(header.address(), data), "reading capabilities");
      long before = read(header, EFFECTIVE);
      long after = isEffective ? before | (mask & read(header, PERMITTED)) : before & ~mask;
      if (after != before) {
        header.setAtIndex(JAVA_INT, EFFECTIVE, (int) after);
        header.setAtIndex(JAVA_INT, EFFECTIVE + UPPER_HALF, (int) (after >>> Integer.SIZE));
        Syscall.CAPSET.check(Syscall.CAPSET.call(header.address(), data), "setting capabilities");
      }
      return before ^ after;
    }
  }

  private static long read(MemorySegment words, int index) {
    return Integer.toUnsignedLong(words.getAtIndex(JAVA_INT, index))
        | (long) words.getAtIndex(JAVA_INT, index + UPPER_HALF) << Integer.SIZE;
  }

  @Override
  public void close() {
    if (changed != 0) {
      long _ = set(changed, !isRaised);
    }
  }
}
