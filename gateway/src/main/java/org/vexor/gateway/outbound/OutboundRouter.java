package org.vexor.gateway.outbound;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.vexor.base.net.Connector;
import org.vexor.base.net.HttpProxy;
import org.vexor.base.net.JdkRouter;
import org.vexor.base.net.Router;
import org.vexor.base.net.Target;

/// Selects the first route that applies. Thread-safe.
///
/// 1. Loopback is reached directly. The exception is an IP echo, which uses a required tunnel so
///    that it has the same source address as gossip.
/// 2. A required tunnel carries everything but its own connection.
/// 3. The HTTP proxy of the environment or of the JVM's properties is used, except for an IP echo.
/// 4. The target is reached directly, with failover to the tunnel. Without a tunnel, an IP echo
///    fails over to the HTTP proxy.
public final class OutboundRouter implements Router {
  private final ProxyVariables variables;
  private final Router jdk = new JdkRouter();
  private final DirectProbe direct = new DirectProbe();
  private volatile Optional<Tunnel> tunnel = Optional.empty();

  private record Tunnel(Future<? extends TunnelRoute> started, boolean isRequired) {
    /// Empty if the client did not start; its owner reports why.
    Optional<TunnelRoute> await() {
      try {
        return Optional.of(started.get());
      } catch (ExecutionException _) {
        return Optional.empty();
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
        return Optional.empty();
      }
    }

    TunnelRoute require() {
      return await()
          .orElseThrow(
              () -> new IllegalArgumentException("the required MASQUE proxy is unavailable"));
    }
  }

  public OutboundRouter(Map<String, String> environment) {
    variables = new ProxyVariables(environment);
  }

  /// The router of [Connector#SYSTEM], if it is of this class.
  public static Optional<OutboundRouter> installed() {
    return Connector.SYSTEM.router() instanceof OutboundRouter router
        ? Optional.of(router)
        : Optional.empty();
  }

  /// Adds the tunnel, whose client may still be starting.
  ///
  /// @param isRequired whether connections fail rather than bypass it
  public void useTunnel(Future<? extends TunnelRoute> started, boolean isRequired) {
    tunnel = Optional.of(new Tunnel(started, isRequired));
  }

  @Override
  public Optional<HttpProxy> route(Target target) {
    Optional<Tunnel> masque = tunnel.filter(_ -> target.kind() != Target.Kind.MASQUE);
    boolean isRequired = masque.filter(Tunnel::isRequired).isPresent();
    if (target.isLoopback() && !(isRequired && target.kind() == Target.Kind.IP_ECHO)) {
      return Optional.empty();
    }
    if (isRequired) {
      return Optional.of(masque.orElseThrow().require().proxy());
    }
    if (target.kind() == Target.Kind.IP_ECHO) {
      return masque.isPresent()
          ? failover(target, masque.get())
          : variables.proxyFor(target).filter(_ -> !direct.test(target).isReachable());
    }
    return variables
        .proxyFor(target)
        .or(() -> jdk.route(target))
        .or(() -> masque.flatMap(tunnel -> failover(target, tunnel)));
  }

  private Optional<HttpProxy> failover(Target target, Tunnel masque) {
    DirectProbe.Result probe = direct.test(target);
    if (probe.isReachable() && !probe.hasChanged()) {
      return Optional.empty();
    }
    Optional<TunnelRoute> usable = masque.await().filter(TunnelRoute::isUsable);
    if (probe.hasChanged()) {
      usable.ifPresent(route -> route.onRouteChanged(target, probe.failure()));
    }
    return usable.filter(_ -> !probe.isReachable()).map(TunnelRoute::proxy);
  }

  /// Resolves through the tunnel if that is required, or if the host's resolver fails.
  @Override
  public InetAddress resolve(Target target) throws UnknownHostException {
    Optional<Tunnel> masque = tunnel.filter(_ -> !target.isLoopback());
    if (masque.isPresent() && masque.get().isRequired()) {
      return masque.get().require().resolve(target);
    }
    try {
      return Router.super.resolve(target);
    } catch (UnknownHostException e) {
      return masque
          .flatMap(Tunnel::await)
          .filter(TunnelRoute::isUsable)
          .orElseThrow(() -> e)
          .resolve(target);
    }
  }
}
