package org.vexor.testkit;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.function.LongSupplier;

/// Asserts that a hot path does not allocate.
///
/// Whether code allocates depends on the JIT compiler, in two ways that a test cannot control.
/// Uncompiled code allocates temporary objects, and a busy machine compiles late; a measurement is
/// therefore repeated until it passes or times out. The JDK's linker also creates one object per
/// system call, which escape analysis removes in most JVMs but not in all; that cost is measured
/// separately and allowed for.
public final class Allocations {
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final int SAMPLE_CALLS = 1_000;

  private Allocations() {}

  /// Returns the bytes that the current thread allocates while it runs `work`.
  public static long of(Runnable work) {
    return of(Thread.currentThread(), work);
  }

  /// Returns the bytes that `thread` allocates while the current thread runs `work`.
  public static long of(Thread thread, Runnable work) {
    long before = THREADS.getThreadAllocatedBytes(thread.threadId());
    work.run();
    return THREADS.getThreadAllocatedBytes(thread.threadId()) - before;
  }

  /// Returns the bytes that the JDK currently allocates for one system call: 0, or about 40.
  ///
  /// @param systemCall makes one system call and does nothing else
  public static long perSystemCall(Runnable systemCall) {
    Runnable sample =
        () -> {
          for (int i = 0; i < SAMPLE_CALLS; i++) {
            systemCall.run();
          }
        };
    return of(sample) / SAMPLE_CALLS;
  }

  /// Repeats a measurement until its result is within the limit, and fails after a minute.
  ///
  /// @param limit returns the allowed number of bytes; called after each measurement
  /// @param measurement does the work once, and returns the bytes that it allocated
  public static void assertAtMost(LongSupplier limit, LongSupplier measurement) {
    long deadlineNs = System.nanoTime() + TIMEOUT.toNanos();
    long allocated;
    long allowed;
    do {
      allocated = measurement.getAsLong();
      allowed = limit.getAsLong();
    } while (allocated > allowed && System.nanoTime() - deadlineNs < 0);
    assertTrue(allocated <= allowed, allocated + " bytes allocated, " + allowed + " allowed");
  }
}
