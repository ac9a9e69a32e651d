package org.vexor.gateway.proxy;

import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;
import org.vexor.gateway.masque.DropHealth;
import org.vexor.masque.http.FlowCounters;
import org.vexor.masque.http.FlowDrop;
import org.vexor.masque.ip.proxy.IpCounters;
import org.vexor.masque.ip.proxy.IpDrop;
import org.vexor.masque.proxy.MasqueProxy;
import org.vexor.masque.proxy.tunnel.TunnelKind;
import org.vexor.runtime.health.Problem;
import org.vexor.runtime.status.CertificateExpiry;
import org.vexor.runtime.status.ComponentSource;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.status.Row;

/// The proxy's row in `vexor status`.
final class ProxyRow implements ComponentSource {
  private final MasqueProxy proxy;

  private final ListenerHealth listeners;
  private final CertificateExpiry certificate;
  private final DropHealth drops;

  ProxyRow(MasqueProxy proxy, ListenerHealth listeners, CertificateExpiry certificate) {
    drops =
        new DropHealth(
            () ->
                ProxyStatistics.sum(proxy, FlowCounters::sent)
                    + packets(proxy, IpCounters::toClients),
            () ->
                ProxyStatistics.sum(proxy, flows -> flows.total(FlowDrop.SEND_QUEUE_FULL))
                    + packets(proxy, ip -> ip.dropped(IpDrop.QUEUE_FULL)),
            () -> ProxyStatistics.sum(proxy, flows -> flows.total(FlowDrop.SEND_TOO_LARGE)),
            System::nanoTime);
    this.proxy = proxy;
    this.listeners = listeners;
    this.certificate = certificate;
  }

  private static long packets(MasqueProxy proxy, ToLongFunction<IpCounters> counter) {
    return proxy.ip().map(ip -> counter.applyAsLong(ip.counters())).orElse(0L);
  }

  /// Call it once a second.
  void sample() {
    drops.sample();
  }

  /// Why the proxy refuses new clients; empty if it accepts them.
  Optional<Problem> problem() {
    int maxTunnels = proxy.settings().limits().tunnels();
    if (proxy.admission().isDraining()) {
      return Optional.of(Problem.DRAINING);
    }
    if (proxy.admission().quotas().tunnels() >= maxTunnels) {
      return Optional.of(
          new Problem("tunnel limit reached", "raise proxy.limits.tunnels from " + maxTunnels));
    }
    return certificate.invalidity().or(listeners::tcpProblem);
  }

  @Override
  public List<ComponentStatus> status() {

    long others = proxy.counters().open(TunnelKind.IP) + proxy.counters().open(TunnelKind.BIND);

    return Row.named("MASQUE proxy")
        .reason("port " + proxy.localAddress().getPort())
        .measured(
            "%d UDP and %d TCP tunnels%s of %d clients"
                .formatted(
                    proxy.counters().open(TunnelKind.UDP),
                    proxy.counters().open(TunnelKind.TCP),
                    others == 0 ? "" : ", " + others + " IP tunnels or bound ports,",
                    proxy.admission().quotas().clients()),
            ProxyStatistics.of(proxy))
        .problem(", ", problem().or(listeners::quicProblem).or(drops::problem))
        .toList();
  }
}
