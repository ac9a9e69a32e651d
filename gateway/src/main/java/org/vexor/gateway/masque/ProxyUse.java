package org.vexor.gateway.masque;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.vexor.base.net.HttpProxy;
import org.vexor.base.net.Target;
import org.vexor.gateway.outbound.TunnelRoute;
import org.vexor.runtime.route.Egress;
import org.vexor.runtime.route.RouteTracker;
import org.vexor.runtime.status.Components;

/// A program's MASQUE proxy with the record of its routing decisions. Thread-safe. Call [#close]
/// after its users are closed, and not on one of the client's event loops.
public final class ProxyUse implements AutoCloseable, TunnelRoute {
  private static final Duration HEALTH_CHECK_TIMEOUT = Duration.ofSeconds(6);

  private final MasqueNode node;
  private final RouteTracker routeLog;
  private Optional<LoopbackProxy> loopbackProxy = Optional.empty();

  /// @param node closed with this object
  /// @param logger receives a log line for each route change
  public ProxyUse(MasqueNode node, Consumer<String> logger) {
    this.node = node;
    this.routeLog = new RouteTracker(logger);
  }

  /// The routes for UDP and QUIC.
  public Egress egress() {
    return new Egress(Optional.of(node), routeLog);
  }

  /// Adds the status rows of the proxy and the routes.
  public void addStatusRows(Components components) {
    components.add(node);
    components.add(routeLog);
  }

  /// Recent route changes, latest first.
  public List<RouteTracker.Turn> decisions() {
    return routeLog.recentChanges();
  }

  public MasqueNode node() {
    return node;
  }

  @Override
  public synchronized HttpProxy proxy() {
    if (loopbackProxy.isEmpty()) {
      loopbackProxy = Optional.of(node.openLoopbackProxy());
    }
    return loopbackProxy.get().proxy();
  }

  @Override
  public boolean isUsable() {
    return node.awaitVerdict(HEALTH_CHECK_TIMEOUT).isUsable();
  }

  @Override
  public InetAddress resolve(Target target) throws UnknownHostException {
    return node.resolve(target);
  }

  @Override
  public void onRouteChanged(Target target, String failure) {
    routeLog.turned(
        (target.kind() == Target.Kind.IP_ECHO ? "IP echo to " : "TCP to ") + target,
        failure.isEmpty() ? RouteTracker.DIRECT : node.name(),
        failure.isEmpty()
            ? "which has recovered"
            : "because the direct connection failed: " + failure);
  }

  @Override
  public void close() {

    synchronized (this) {
      loopbackProxy.ifPresent(LoopbackProxy::close);
    }
    node.close();
  }
}
