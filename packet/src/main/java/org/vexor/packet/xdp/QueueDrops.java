package org.vexor.packet.xdp;

import java.util.Arrays;
import java.util.List;
import org.vexor.packet.DropReason;
import org.vexor.packet.Endpoint;
import org.vexor.packet.SendOnly;
import org.vexor.packet.TrafficCounters;

/// Counts the drops that the kernel reports per queue. They belong to a port if no other port can
/// have had them, and otherwise only to the engine. Not thread-safe.
final class QueueDrops {
  private final TrafficCounters engine;
  private TrafficCounters notAllowed;
  private TrafficCounters other;
  private boolean hasSeveralPorts;

  QueueDrops(TrafficCounters engine) {
    this.engine = engine;
    notAllowed = engine;
    other = engine;
  }

  /// Takes note of the open ports. The last one to close keeps the drops that are reported late.
  void setPorts(XdpPort[] ports) {
    List<XdpPort> receiving =
        Arrays.stream(ports).filter(port -> !port.handler().equals(SendOnly.HANDLER)).toList();
    hasSeveralPorts = owners(receiving).size() > 1;
    if (!receiving.isEmpty()) {
      other = countersOf(receiving);
      notAllowed = countersOf(receiving.stream().filter(port -> !port.allowsAllSenders()).toList());
    }
  }

  private TrafficCounters countersOf(List<XdpPort> ports) {
    return owners(ports).size() == 1 ? ports.getFirst().counters() : engine;
  }

  /// The IPv4 and IPv6 wildcard ports with one number are one dual-stack owner.
  private static List<Endpoint> owners(List<XdpPort> ports) {
    return ports.stream()
        .map(XdpPort::localEndpoint)
        .map(local -> local.isAnyLocal() ? new Endpoint(0, 0, local.port()) : local)
        .distinct()
        .toList();
  }

  /// Whether a full ring must pass its packets to the kernel sockets, which count drops per port.
  boolean hasSeveralPorts() {
    return hasSeveralPorts;
  }

  void add(DropReason reason, long datagrams) {
    if (datagrams > 0) {
      (reason == DropReason.RECEIVE_NOT_ALLOWED ? notAllowed : other).dropped(reason, datagrams);
    }
  }
}
