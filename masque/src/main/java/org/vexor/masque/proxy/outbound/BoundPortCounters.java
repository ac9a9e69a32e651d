package org.vexor.masque.proxy.outbound;

import java.util.HashSet;
import java.util.Set;
import org.vexor.packet.TrafficCounters;

/// Sums the traffic counters of the public UDP ports that one event loop has bound for clients
/// (bound UDP), including ports that have since closed. Thread-safe.
final class BoundPortCounters {
  private final Set<TrafficCounters> open = new HashSet<>();

  /// The total of all ports that have closed.
  private final TrafficCounters closed = new TrafficCounters();

  /// Includes the counters of a newly opened port in the sum.
  synchronized void opened(TrafficCounters port) {
    open.add(port);
  }

  /// Adds the final counts of a closed port to the total, and stops tracking its counters.
  synchronized void closed(TrafficCounters port) {
    open.remove(port);
    add(port, closed);
  }

  synchronized TrafficCounters snapshot() {
    var total = new TrafficCounters();
    add(closed, total);
    open.forEach(port -> add(port, total));
    return total;
  }

  private static void add(TrafficCounters part, TrafficCounters total) {
    total.received(part.received(), part.receivedBytes());
    total.sent(part.sent(), part.sentBytes());
    part.drops().forEach(total::dropped);
  }
}
