package org.vexor.linux.xdp.program;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.VarHandle;

/// Flow control between the XDP program and the consumer of one queue, through shared memory.
///
/// In zero-copy mode all traffic of a queue needs the consumer's frames, and Intel drivers stop
/// polling when the RX ring is full. The program therefore redirects only as many packets as were
/// granted, and drops the consumer's other packets, which recycles their frames. Not thread-safe.
public final class RedirectCredit {
  private static final VarHandle LONG = ValueLayout.JAVA_LONG.varHandle();

  private final MemorySegment counts;
  private long granted = -1;
  private long overflowLimit;

  RedirectCredit(MemorySegment counts) {
    this.counts = counts;
  }

  /// Packets redirected since the program was loaded.
  public long redirected() {
    return (long) LONG.getAcquire(counts, (long) FilterCounts.TAKEN);
  }

  /// Lets the program redirect until [#redirected] reaches `total`. Unlimited before the first
  /// call.
  public void grantUpTo(long total) {
    if (total != granted) {
      granted = total;
      LONG.setRelease(counts, (long) FilterCounts.LIMIT, total + 1);
    }
  }

  /// Packets that were passed to the kernel for lack of credit. Thread-safe.
  public long overflowed() {
    return (long) LONG.getAcquire(counts, (long) FilterCounts.OVERFLOW);
  }

  /// Lets the program pass the next `packets` that have no credit to the kernel, instead of
  /// dropping them.
  public void allowOverflow(int packets) {
    long limit = overflowed() + packets;
    if (limit != overflowLimit) {
      overflowLimit = limit;
      LONG.setRelease(counts, (long) FilterCounts.OVERFLOW_LIMIT, limit);
    }
  }
}
