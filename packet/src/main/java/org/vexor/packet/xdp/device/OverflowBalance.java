package org.vexor.packet.xdp.device;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/// Compares the packets that full AF_XDP rings have passed to the kernel with those that reached a
/// socket, since a firewall drops them unnoticed. It covers all engines of an interface, because
/// SO_REUSEPORT may deliver to any of them. Other traffic on the sockets can hide as many losses.
/// Thread-safe.
public final class OverflowBalance {
  /// One report may predate a packet, and the socket's drop count may lag by another.
  private static final int DRAINED_REPORTS = 3;

  /// The overflow packets that a report has accounted for.
  public record Settlement(long arrived, long lost) {}

  private final LongSupplier overflowed;
  private final Map<Object, Integer> drainedReports = new HashMap<>();
  private long previousOverflowed;
  private long pending;

  /// The part of `pending` that is older than the drained reports.
  private long overdue;

  /// @param overflowed the XDP program's count, which restarts at 0 with a new program
  public OverflowBalance(LongSupplier overflowed) {
    this.overflowed = overflowed;
  }

  public synchronized void add(Object engine) {
    drainedReports.put(engine, 0);
  }

  public synchronized void remove(Object engine) {
    drainedReports.remove(engine);
  }

  /// Called by each engine once a second, with what its sockets have received or dropped since, and
  /// whether it has found them empty.
  public synchronized Settlement report(Object engine, long socketPackets, boolean wasDrained) {
    long total = overflowed.getAsLong();
    pending += Math.max(0, total - previousOverflowed);
    previousOverflowed = total;
    long arrived = Math.min(pending, socketPackets);
    drainedReports.merge(engine, wasDrained ? 1 : 0, Integer::sum);
    overdue = Math.max(0, overdue - arrived);
    long lost = Collections.min(drainedReports.values()) >= DRAINED_REPORTS ? overdue : 0;
    pending -= arrived + lost;
    if (lost > 0 || overdue == 0) {
      overdue = pending;
      drainedReports.replaceAll((_, _) -> 0);
    }
    return new Settlement(arrived, lost);
  }
}
