package org.vexor.quic.path;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.vexor.quic.ConnectRequest;
import org.vexor.quic.path.RouteDecision.Reason;

/// Chooses between the direct route and a tunnel for each connection, and reports the reason.
/// Thread-safe.
public final class PathSelector {
  /// When the direct route has failed and the tunnel has worked this many times, with no direct
  /// success in between, direct traffic is assumed to be blocked. Under
  /// [RoutePolicy#TUNNEL_IF_DIRECT_FAILS], new connections then go straight to the tunnel, if one
  /// is available, until a direct connection succeeds again.
  private static final int BLOCKED_AFTER_FALLBACKS = 3;

  private final Route direct;
  private final Supplier<Optional<Route>> tunnel;
  private final Function<InetSocketAddress, RoutePolicy> policy;
  private final PathOptions options;
  private final Timer timer;
  private final Consumer<RouteDecision> observer;
  private final ExpiringAddressSet recentlyFailed;

  /// The peers for which the direct route failed or was retried within the last
  /// [PathOptions#returnInterval].
  private final ExpiringAddressSet recentlyTried;

  private final AtomicInteger consecutiveFallbacks = new AtomicInteger();

  /// Creates a selector.
  ///
  /// @param tunnel returns the tunnel route, or empty while none is available; called for each
  ///   connection
  /// @param policy returns the policy for a peer's address; called for each connection
  /// @param observer receives each decision before the stage completes, except that of a failed
  ///   retry by [#better]; must not block
  public PathSelector(
      Route direct,
      Supplier<Optional<Route>> tunnel,
      Function<InetSocketAddress, RoutePolicy> policy,
      PathOptions options,
      Timer timer,
      Consumer<RouteDecision> observer) {
    this.direct = direct;
    this.tunnel = tunnel;
    this.policy = policy;
    this.options = options;
    this.timer = timer;
    this.observer = observer;
    this.recentlyFailed =
        new ExpiringAddressSet(options.failureMemory(), options.rememberedPeers());
    this.recentlyTried =
        new ExpiringAddressSet(options.returnInterval(), options.rememberedPeers());
  }

  /// Connects over a route that the policy allows. The stage fails with [NoRouteException] if no
  /// such route reaches the peer.
  public CompletionStage<RoutedConnection> connect(ConnectRequest request) {
    RoutePolicy peerPolicy = policy.apply(request.remote());
    Optional<Route> tunnelRoute = tunnel.get();
    var selection = new RouteSelection(request, peerPolicy, timer, observer);
    switch (peerPolicy) {
      case DIRECT_ONLY -> selection.connectOnlyOver(direct);
      case TUNNEL_ONLY -> selection.connectOnlyOver(tunnelRoute);
      case TUNNEL_IF_DIRECT_FAILS -> {
        if (tunnelRoute.isEmpty()) {
          selection.connectWithoutFallback(direct);
        } else if (recentlyFailed.contains(request.remote(), timer.nowNs())) {
          selection.skipDirect(tunnelRoute.get(), Reason.DIRECT_FAILED_RECENTLY);
        } else if (consecutiveFallbacks.get() >= BLOCKED_AFTER_FALLBACKS) {
          selection.skipDirect(tunnelRoute.get(), Reason.DIRECT_DOWN);
        } else {
          selection.withFallback(direct, tunnelRoute.get(), options.directTimeout());
        }
      }
      case RACE -> {
        if (tunnelRoute.isEmpty()) {
          selection.connectWithoutFallback(direct);
        } else {
          selection.race(direct, tunnelRoute.get(), options.headStart());
        }
      }
    }
    CompletableFuture<RoutedConnection> result = selection.result();
    var _ = result.whenComplete((_, _) -> recordOutcome(selection));
    return result.minimalCompletionStage();
  }

  /// Retries the direct route while a tunnelled connection is open, if the policy prefers the
  /// direct route and [PathOptions#returnInterval] has passed since that route last failed or was
  /// retried. Only a success is reported to the observer.
  ///
  /// @param current the route decision of the open connection
  /// @return the stage of the new connection, or empty if no attempt is due
  public Optional<CompletionStage<RoutedConnection>> better(
      RouteDecision current, ConnectRequest request) {
    RoutePolicy peerPolicy = policy.apply(request.remote());
    boolean isDirect = current.route().equals(Optional.of(direct.name()));
    boolean prefersDirect =
        peerPolicy == RoutePolicy.TUNNEL_IF_DIRECT_FAILS || peerPolicy == RoutePolicy.RACE;
    long nowNs = timer.nowNs();
    if (isDirect || !prefersDirect || recentlyTried.contains(request.remote(), nowNs)) {
      return Optional.empty();
    }
    recentlyTried.add(request.remote(), nowNs);
    // Allow the direct route as much time as it had before the tunnel was tried.
    Duration timeout =
        peerPolicy == RoutePolicy.RACE ? options.headStart() : options.directTimeout();
    var selection = new RouteSelection(request.withTimeout(timeout), peerPolicy, timer, observer);
    selection.retryDirect(direct);
    CompletableFuture<RoutedConnection> result = selection.result();
    var _ = result.whenComplete((_, _) -> recordOutcome(selection));
    return Optional.of(result.minimalCompletionStage());
  }

  private void recordOutcome(RouteSelection selection) {
    InetSocketAddress remote = selection.remote();
    for (RouteAttempt attempt : selection.attempts()) {
      if (attempt.route().equals(direct.name())) {
        switch (attempt.outcome()) {
          case CONNECTED -> {
            recentlyFailed.remove(remote);
            consecutiveFallbacks.set(0);
          }
          case FAILED -> {
            if (anyRouteConnected(selection)) {
              consecutiveFallbacks.incrementAndGet();
            }
            recentlyFailed.add(remote, timer.nowNs());
            recentlyTried.add(remote, timer.nowNs());
          }
          case OVERTAKEN -> {
            // Losing a race is not a failure.
          }
        }
      }
    }
  }

  private static boolean anyRouteConnected(RouteSelection selection) {
    return selection.attempts().stream()
        .anyMatch(attempt -> attempt.outcome() == RouteAttempt.Outcome.CONNECTED);
  }
}
