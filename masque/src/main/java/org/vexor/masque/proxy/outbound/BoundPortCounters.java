package org.vexor.masque.proxy.outbound;

import java.util.HashSet;
import java.util.Set;
import org.vexor.packet.TrafficCounters;

/// Sums the traffic counters of one event loop's bound UDP ports, including ports that have since
/// closed. Thread-safe.
final class BoundPortCounters {
  private final Set<TrafficCounters> open = new HashSet<>();
  private final TrafficCounters closed = new TrafficCounters();

  synchronized void opened(TrafficCounters port) {
    open.add(port);
  }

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
