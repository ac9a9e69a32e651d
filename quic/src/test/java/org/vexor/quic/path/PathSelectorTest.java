package org.vexor.quic.path;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.vexor.quic.Application;
import org.vexor.quic.CloseReason;
import org.vexor.quic.ConnectRequest;
import org.vexor.quic.EndpointOptions;
import org.vexor.quic.Lab;
import org.vexor.quic.QuicClient;
import org.vexor.quic.QuicConnection;
import org.vexor.quic.QuicServer;
import org.vexor.quic.path.RouteAttempt.Outcome;
import org.vexor.quic.path.RouteDecision.Reason;
import org.vexor.quic.tls.TlsOptions;

/// Tests the choice between the direct route and a tunnel under each [RoutePolicy].
final class PathSelectorTest {
  private final Lab lab = Lab.nio();
  private final ManualTimer timer = new ManualTimer();
  private final List<RouteDecision> decisions = new ArrayList<>();
  private final ManualRoute direct = new ManualRoute("direct");
  private final ManualRoute tunnel = new ManualRoute("tunnel");
  private QuicClient client;
  private ConnectRequest request;

  /// A route whose connection attempts stay pending until the test completes or fails them.
  private static final class ManualRoute implements Route {
    private final String name;
    private final List<CompletableFuture<QuicConnection>> attempts = new ArrayList<>();
    private final List<ConnectRequest> requests = new ArrayList<>();

    private ManualRoute(String name) {
      this.name = name;
    }

    @Override
    public String name() {
      return name;
    }

    @Override
    public CompletionStage<QuicConnection> connect(ConnectRequest request) {
      requests.add(request);
      attempts.add(new CompletableFuture<>());
      return attempts.getLast();
    }

    private void fail() {
      attempts.getLast().completeExceptionally(new IllegalStateException("blocked"));
    }
  }

  @BeforeEach
  void startServerAndClient() {
    QuicServer server =
        lab.server(
            TlsOptions.solana(Lab.SERVER_IDENTITY),
            EndpointOptions.DEFAULT,
            Application.sendOnly());
    client = lab.client(TlsOptions.solana(Lab.CLIENT_IDENTITY), EndpointOptions.DEFAULT);
    request = ConnectRequest.pinned(server.localAddress(), Lab.serverKey(), Application.sendOnly());
  }

  @AfterEach
  void closeAll() {
    lab.close();
  }

  private PathSelector newSelector(RoutePolicy policy, boolean withTunnel) {
    return new PathSelector(
        direct,
        () -> withTunnel ? Optional.of(tunnel) : Optional.empty(),
        _ -> policy,
        PathOptions.DEFAULT,
        timer,
        decisions::add);
  }

  private QuicConnection succeed(ManualRoute route) throws Exception {
    QuicConnection connection = Lab.await(client.connect(request));
    route.attempts.getLast().complete(connection);
    return connection;
  }

  private RouteDecision expectNoRoute(CompletionStage<RoutedConnection> stage) {
    var failure = assertThrows(ExecutionException.class, () -> Lab.await(stage));
    return assertInstanceOf(NoRouteException.class, failure.getCause()).decision();
  }

  @Test
  void triesOnlyTheRouteOfThePolicy() throws Exception {
    var stage = newSelector(RoutePolicy.DIRECT_ONLY, true).connect(request);
    QuicConnection connection = succeed(direct);
    RoutedConnection routed = Lab.await(stage);
    assertEquals(connection, routed.connection());
    assertEquals(Optional.of("direct"), routed.decision().route());
    assertEquals(Reason.POLICY, routed.decision().reason());
    assertEquals(0, tunnel.attempts.size());
    assertEquals(List.of(routed.decision()), decisions);
  }

  @Test
  void reportsAMissingTunnel() {
    RouteDecision decision =
        expectNoRoute(newSelector(RoutePolicy.TUNNEL_ONLY, false).connect(request));
    assertEquals(Reason.NO_TUNNEL, decision.reason());
    assertEquals(Optional.empty(), decision.route());
  }

  @Test
  void fallsBackToTheTunnelAndRemembersTheFailure() throws Exception {
    PathSelector selector = newSelector(RoutePolicy.TUNNEL_IF_DIRECT_FAILS, true);
    var first = selector.connect(request);
    assertEquals(PathOptions.DEFAULT.directTimeout(), direct.requests.getFirst().timeout());
    timer.advance(Duration.ofSeconds(2));
    direct.fail();
    succeed(tunnel);
    RouteDecision decision = Lab.await(first).decision();
    assertEquals(Reason.DIRECT_FAILED, decision.reason());
    assertEquals(
        new RouteAttempt("direct", Outcome.FAILED, Duration.ofSeconds(2), "blocked"),
        decision.attempts().getFirst());
    assertTrue(decision.toString().contains("direct FAILED after 2000 ms, blocked"));

    var second = selector.connect(request);
    succeed(tunnel);
    assertEquals(Reason.DIRECT_FAILED_RECENTLY, Lab.await(second).decision().reason());
    assertEquals(1, direct.attempts.size());

    timer.advance(PathOptions.DEFAULT.failureMemory());
    var third = selector.connect(request);
    succeed(direct);
    assertEquals(Reason.DIRECT_PREFERRED, Lab.await(third).decision().reason());
  }

  @Test
  void inARaceTheLoserIsClosed() throws Exception {
    var stage = newSelector(RoutePolicy.RACE, true).connect(request);
    assertEquals(0, tunnel.attempts.size());
    timer.advance(PathOptions.DEFAULT.headStart());
    QuicConnection winner = succeed(tunnel);
    RouteDecision decision = Lab.await(stage).decision();
    assertEquals(Optional.of("tunnel"), decision.route());
    assertEquals(Reason.WON_RACE, decision.reason());
    assertEquals(
        List.of(Outcome.CONNECTED, Outcome.OVERTAKEN),
        decision.attempts().stream().map(RouteAttempt::outcome).toList());
    QuicConnection loser = succeed(direct);
    assertEquals(CloseReason.Kind.LOCAL, Lab.await(loser.closed()).kind());
    assertTrue(winner.isOpen());
  }

  @Test
  void skipsTheTunnelIfDirectConnectsDuringItsHeadStart() throws Exception {
    var stage = newSelector(RoutePolicy.RACE, true).connect(request);
    succeed(direct);
    Lab.await(stage);
    timer.advance(Duration.ofSeconds(1));
    assertEquals(0, tunnel.attempts.size());
  }

  @Test
  void startsTheTunnelEarlyWhenDirectFailsInARace() throws Exception {
    var stage = newSelector(RoutePolicy.RACE, true).connect(request);
    direct.fail();
    assertEquals(1, tunnel.attempts.size());
    timer.advance(Duration.ofSeconds(1));
    assertEquals(1, tunnel.attempts.size());
    assertFalse(stage.toCompletableFuture().isDone());
    tunnel.fail();
    RouteDecision decision = expectNoRoute(stage);
    assertEquals(Reason.NOTHING_CAME_THROUGH, decision.reason());
    assertEquals(2, decision.attempts().size());
    assertEquals(List.of(decision), decisions);
  }

  @Test
  void retriesDirectPeriodicallyWhileTunnelled() throws Exception {
    PathSelector selector = newSelector(RoutePolicy.TUNNEL_IF_DIRECT_FAILS, true);
    var first = selector.connect(request);
    direct.fail();
    succeed(tunnel);
    RouteDecision tunnelDecision = Lab.await(first).decision();
    assertEquals(
        Optional.empty(),
        selector.better(tunnelDecision, request),
        "the direct route must not be retried right after it failed");

    timer.advance(PathOptions.DEFAULT.returnInterval());
    var failedRetry = selector.better(tunnelDecision, request).orElseThrow();
    direct.fail();
    expectNoRoute(failedRetry);
    assertEquals(List.of(tunnelDecision), decisions, "a failed retry must not be reported");
    assertEquals(Optional.empty(), selector.better(tunnelDecision, request));

    timer.advance(PathOptions.DEFAULT.returnInterval());
    var successfulRetry = selector.better(tunnelDecision, request).orElseThrow();
    succeed(direct);
    RouteDecision directDecision = Lab.await(successfulRetry).decision();
    assertEquals(Reason.DIRECT_AGAIN, directDecision.reason());
    assertEquals(List.of(tunnelDecision, directDecision), decisions);
    timer.advance(PathOptions.DEFAULT.returnInterval());
    assertEquals(
        Optional.empty(),
        selector.better(directDecision, request),
        "a direct connection must not be replaced");
    assertEquals(1, tunnel.attempts.size());
  }

  @Test
  void neverLeavesARequiredTunnel() throws Exception {
    PathSelector selector = newSelector(RoutePolicy.TUNNEL_ONLY, true);
    var stage = selector.connect(request);
    succeed(tunnel);
    RouteDecision tunnelDecision = Lab.await(stage).decision();
    timer.advance(PathOptions.DEFAULT.failureMemory());
    assertEquals(Optional.empty(), selector.better(tunnelDecision, request));
    assertEquals(0, direct.attempts.size());
  }

  @Test
  void skipsDirectForNewPeersWhileItIsBlocked() throws Exception {
    PathSelector selector = newSelector(RoutePolicy.TUNNEL_IF_DIRECT_FAILS, true);
    for (int i = 0; i < 3; i++) {
      var stage = selector.connect(requestForPeer(i));
      direct.fail();
      succeed(tunnel);
      assertEquals(Reason.DIRECT_FAILED, Lab.await(stage).decision().reason());
    }
    var next = selector.connect(requestForPeer(3));
    succeed(tunnel);
    assertEquals(Reason.DIRECT_DOWN, Lab.await(next).decision().reason());
    assertEquals(3, direct.attempts.size());
    timer.advance(PathOptions.DEFAULT.returnInterval());
    var successfulRetry = selector.better(decisions.get(2), requestForPeer(2)).orElseThrow();
    succeed(direct);
    Lab.await(successfulRetry);
    var afterRecovery = selector.connect(requestForPeer(4));
    succeed(direct);
    assertEquals(Reason.DIRECT_PREFERRED, Lab.await(afterRecovery).decision().reason());
  }

  private ConnectRequest requestForPeer(int number) {
    var remote = new InetSocketAddress("127.0.0." + (10 + number), 9);
    return ConnectRequest.pinned(remote, Lab.serverKey(), Application.sendOnly());
  }
}
