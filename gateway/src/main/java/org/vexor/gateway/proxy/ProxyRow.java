package org.vexor.gateway.proxy;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.vexor.masque.proxy.MasqueProxy;
import org.vexor.masque.proxy.tunnel.TunnelKind;
import org.vexor.runtime.internal.Problem;
import org.vexor.runtime.status.ComponentSource;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.status.internal.CertificateExpiry;

/// The proxy's row in `vexor status`.
final class ProxyRow implements ComponentSource {
  private final MasqueProxy proxy;

  private final ListenerHealth listeners;
  private final CertificateExpiry certificate;

  ProxyRow(MasqueProxy proxy, ListenerHealth listeners, CertificateExpiry certificate) {
    this.proxy = proxy;
    this.listeners = listeners;
    this.certificate = certificate;
  }

  /// Why the proxy refuses new clients; empty if it accepts them.
  Optional<Problem> problem() {
    int maxTunnels = proxy.settings().limits().tunnels();
    if (proxy.gate().isDraining()) {
      return Optional.of(new Problem("shutting down", ""));
    }
    if (proxy.gate().ledger().tunnels() >= maxTunnels) {
      return Optional.of(
          new Problem("tunnel limit reached", "raise proxy.limits.tunnels from " + maxTunnels));
    }
    return certificate.invalidity().or(listeners::tcpProblem);
  }

  @Override
  public List<ComponentStatus> status() {
    Map<String, Number> metrics = ProxyFigures.of(proxy);
    long others = proxy.counters().open(TunnelKind.IP) + proxy.counters().open(TunnelKind.BIND);
    Optional<Problem> problem = problem().or(listeners::quicProblem);
    return List.of(
        new ComponentStatus(
            "MASQUE proxy",
            problem.isPresent() ? ComponentStatus.State.DEGRADED : ComponentStatus.State.READY,
            "port "
                + proxy.localAddress().getPort()
                + problem.map(each -> ", " + each.reason()).orElse(""),
            "%d UDP and %d TCP tunnels%s of %d clients"
                .formatted(
                    proxy.counters().open(TunnelKind.UDP),
                    proxy.counters().open(TunnelKind.TCP),
                    others == 0 ? "" : ", " + others + " IP tunnels or bound ports,",
                    proxy.gate().ledger().clients()),
            problem.map(Problem::action).orElse(""),
            metrics));
  }
}
