package org.vexor.gateway.tunnel;

import java.util.List;
import java.util.Optional;
import org.vexor.base.Metrics;
import org.vexor.gateway.masque.ProxyProbe;
import org.vexor.masque.ProxyClient;
import org.vexor.masque.client.MasqueClient;
import org.vexor.masque.local.ListenerCounters;
import org.vexor.runtime.health.Problem;

/// The local side of a tunnel: its ports, interfaces and rules. Closing it restores the host.
public interface TunnelMode extends AutoCloseable {
  /// Opens a mode.
  @FunctionalInterface
  interface Factory {
    /// Sets up the mode on this host.
    ///
    /// @throws IllegalStateException if a port, an interface or a rule cannot be set up
    TunnelMode open(ProxyClient proxy, TunnelEvents events);
  }

  /// Whether applications need to know the maximum datagram size.
  default boolean reportsDatagramSize() {
    return false;
  }

  /// Why no traffic passes although the proxy may be connected. Thread-safe.
  default Optional<Problem> problem() {
    return Optional.empty();
  }

  /// Creates the probe that stands in for this mode's traffic while there is none.
  default ProxyProbe probe(MasqueClient client) {
    return ProxyProbe.ofAdmission(client);
  }

  /// A counter that grows when datagrams or packets arrive through the proxy.
  default long received() {
    return counters().stream().mapToLong(ListenerCounters::payloadsIn).sum();
  }

  /// The counters of the local listeners. Thread-safe.
  default List<ListenerCounters> counters() {
    return List.of();
  }

  /// The metrics, summed over the listeners. Thread-safe.
  default Metrics metrics() {
    var sums = new Metrics();
    counters().forEach(listener -> sums.addAll(listener.metrics()));
    return sums;
  }

  @Override
  void close();
}
