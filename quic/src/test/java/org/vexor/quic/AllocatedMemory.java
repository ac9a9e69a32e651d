package org.vexor.quic;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SegmentAllocator;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.lang.management.ManagementFactory;

/// Measures the memory in use: the live heap plus outstanding `malloc` allocations. The process's
/// resident set size is not used, because it includes freed pages that the allocators retain.
final class AllocatedMemory {
  /// The number of fields in glibc's `struct mallinfo2` (2.33 and later), followed by the indexes
  /// of its fields `hblkhd` and `uordblks`.
  private static final int FIELD_COUNT = 10;

  private static final int MAPPED_BYTES_INDEX = 4;
  private static final int USED_BYTES_INDEX = 7;

  private static final MethodHandle MALLINFO2 =
      Linker.nativeLinker()
          .downcallHandle(
              Linker.nativeLinker().defaultLookup().findOrThrow("mallinfo2"),
              FunctionDescriptor.of(
                  MemoryLayout.structLayout(
                      MemoryLayout.sequenceLayout(FIELD_COUNT, ValueLayout.JAVA_LONG))));

  private AllocatedMemory() {}

  /// Runs the garbage collector, and returns the number of bytes in use.
  static long bytes() throws Throwable {
    System.gc();
    try (Arena arena = Arena.ofConfined()) {
      var info = (MemorySegment) MALLINFO2.invokeExact((SegmentAllocator) arena);
      return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed()
          + info.getAtIndex(ValueLayout.JAVA_LONG, MAPPED_BYTES_INDEX)
          + info.getAtIndex(ValueLayout.JAVA_LONG, USED_BYTES_INDEX);
    }
  }
}
