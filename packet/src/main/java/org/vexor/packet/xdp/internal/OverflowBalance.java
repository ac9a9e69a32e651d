package org.vexor.packet.xdp.internal;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/// Compares the packets that full AF_XDP rings have passed to the kernel with those that reached a
/// socket, since a firewall drops them unnoticed. It covers all engines of an interface, because
/// SO_REUSEPORT may deliver to any of them. Thread-safe.
public final class OverflowBalance {
  /// After this many reports in a row without a packet, an engine has found its sockets empty.
  private static final int QUIET_REPORTS = 3;

  /// The overflow packets that a report has accounted for.
  public record Settlement(long arrived, long lost) {}

  private final LongSupplier overflowed;
  private final Map<Object, Integer> quietReports = new HashMap<>();
  private long previousOverflowed;
  private long pending;

  /// The part of `pending` that is older than the quiet reports.
  private long overdue;

  /// @param overflowed the XDP program's count, which restarts at 0 with a new program
  public OverflowBalance(LongSupplier overflowed) {
    this.overflowed = overflowed;
  }

  public synchronized void add(Object engine) {
    quietReports.put(engine, 0);
  }

  public synchronized void remove(Object engine) {
    quietReports.remove(engine);
  }

  /// Called by each engine once a second, with what its sockets have received or dropped since.
  public synchronized Settlement report(Object engine, long socketPackets) {
    long total = overflowed.getAsLong();
    pending += Math.max(0, total - previousOverflowed);
    previousOverflowed = total;
    long arrived = Math.min(pending, socketPackets);
    quietReports.merge(engine, 1, Integer::sum);
    long lost =
        arrived == 0 && Collections.min(quietReports.values()) >= QUIET_REPORTS ? overdue : 0;
    pending -= arrived + lost;
    if (arrived + lost > 0 || overdue == 0) {
      overdue = pending;
      quietReports.replaceAll((_, _) -> 0);
    }
    return new Settlement(arrived, lost);
  }
}
