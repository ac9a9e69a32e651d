package org.vexor.gateway.tunnel;

import java.lang.System.Logger.Level;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.vexor.gateway.masque.ClientRow;
import org.vexor.masque.ProxyClient;
import org.vexor.masque.front.FrontCounters;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.status.Components;

/// A running tunnel: a proxy client, the mode that feeds it, and their status rows. Not
/// thread-safe, except for [#components] and [#metrics].
public final class TunnelRunner implements AutoCloseable {
  private static final int POLLS_PER_SECOND = 5;

  private final ProxyClient proxy;
  private final TunnelEvents events;
  private final TunnelMode mode;
  private final LimitMonitor limits;
  private final Components components = new Components();

  /// @param proxy not closed with this runner
  /// @throws IllegalStateException if the mode cannot be opened
  public TunnelRunner(ProxyClient proxy, TunnelEvents events, TunnelMode.Factory factory) {
    this.proxy = proxy;
    this.events = events;
    proxy.client().onStatus(events::onProxyStatus);
    mode = factory.open(proxy, events);
    limits =
        new LimitMonitor(text -> events.emit(Level.WARNING, "limit", Map.of("state", text), text));
    components.add(new ClientRow(proxy.client(), events.refusals()));
    components.add(
        () ->
            mode.problem().stream()
                .map(why -> new ComponentStatus("Tunnel", ComponentStatus.State.OFF, why, "", ""))
                .toList());
    components.add(limits);
  }

  public Components components() {
    return components;
  }

  public Map<String, Number> metrics() {
    return mode.metrics();
  }

  /// Runs the periodic work on the calling thread until `isDone`.
  public void run(BooleanSupplier isDone) {
    for (long poll = 1; !isDone.getAsBoolean(); poll++) {
      LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1) / POLLS_PER_SECOND);
      if (mode.reportsDatagramSize()) {
        events.sampleDatagramSize(proxy.client().maxPayloadBytes());
      }
      if (poll % POLLS_PER_SECOND == 0) {
        proxy.tick();
        mode.tick();
        limits.sample(
            mode.counters().stream().mapToLong(FrontCounters::connectionsRefused).sum(),
            mode.counters().stream().mapToLong(FrontCounters::flowsLostAtTunnelLimit).sum());
      }
    }
  }

  @Override
  public void close() {
    mode.close();
  }
}
