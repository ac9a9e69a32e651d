package org.vexor.masque.proxy.outbound;

import java.util.HashSet;
import java.util.Set;
import org.vexor.packet.TrafficCounters;

/// Sums the traffic counters of the public UDP ports that one event loop has bound for clients
/// (bound UDP), including ports that have since closed. Thread-safe.
final class BoundPortCounters {
  private final Set<TrafficCounters> openPortCounters = new HashSet<>();

  /// The total of all ports that have closed.
  private final TrafficCounters closed = new TrafficCounters();

  /// Includes the counters of a newly opened port in the sum.
  synchronized void opened(TrafficCounters portCounters) {
    openPortCounters.add(portCounters);
  }

  /// Adds the final counts of a closed port to the total, and stops tracking its counters.
  synchronized void closed(TrafficCounters portCounters) {
    openPortCounters.remove(portCounters);
    addTo(portCounters, closed);
  }

  synchronized TrafficCounters snapshot() {
    var total = new TrafficCounters();
    addTo(closed, total);
    openPortCounters.forEach(portCounters -> addTo(portCounters, total));
    return total;
  }

  private static void addTo(TrafficCounters counters, TrafficCounters total) {
    total.received(counters.received(), counters.receivedBytes());
    total.sent(counters.sent(), counters.sentBytes());
    counters.drops().forEach(total::dropped);
  }
}
