package org.vexor.quic.cache;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.vexor.quic.Application;
import org.vexor.quic.CloseReason;
import org.vexor.quic.ConnectRequest;
import org.vexor.quic.EndpointOptions;
import org.vexor.quic.Lab;
import org.vexor.quic.QuicClient;
import org.vexor.quic.QuicConnection;
import org.vexor.quic.QuicServer;
import org.vexor.quic.path.ManualTimer;
import org.vexor.quic.path.RouteDecision;
import org.vexor.quic.path.RoutePolicy;
import org.vexor.quic.path.RoutedConnection;
import org.vexor.quic.tls.TlsOptions;

/// Tests the reuse, eviction, reconnection and keep-alives of cached connections, on a simulated
/// clock.
final class ConnectionCacheTest {
  private static final CacheOptions OPTIONS = new CacheOptions(2, Duration.ofSeconds(5));

  private final Lab lab = Lab.nio();
  private final ManualTimer timer = new ManualTimer();
  private final AtomicInteger keepAlives = new AtomicInteger();
  private final List<ConnectRequest> requests = new ArrayList<>();
  private final QuicClient client =
      lab.client(TlsOptions.solana(Lab.CLIENT_IDENTITY), EndpointOptions.DEFAULT);
  private boolean reachable = true;
  private boolean betterRouteAvailable;

  private final ConnectionCache cache =
      new ConnectionCache(
          new StubConnector(),
          _ -> Application.sendOnly(),
          _ -> keepAlives.incrementAndGet(),
          OPTIONS,
          ReconnectPolicy.USUAL,
          timer,
          new SplittableRandom(1),
          CacheObserver.NONE);

  @AfterEach
  void closeAll() {
    cache.close();
    lab.close();
  }

  private final class StubConnector implements Connector {
    @Override
    public CompletionStage<RoutedConnection> connect(ConnectRequest request) {
      return ConnectionCacheTest.this.connect(request);
    }

    @Override
    public Optional<CompletionStage<RoutedConnection>> better(
        RouteDecision current, ConnectRequest request) {
      return betterRouteAvailable
          ? Optional.of(ConnectionCacheTest.this.connect(request))
          : Optional.empty();
    }
  }

  private CompletionStage<RoutedConnection> connect(ConnectRequest request) {
    requests.add(request);
    var decision =
        new RouteDecision(
            request.remote(),
            RoutePolicy.DIRECT_ONLY,
            Optional.of("direct"),
            RouteDecision.Reason.POLICY,
            List.of());
    return reachable
        ? client.connect(request).thenApply(open -> new RoutedConnection(open, decision))
        : CompletableFuture.failedFuture(new IllegalStateException("unreachable"));
  }

  private QuicServer startServer() {
    return lab.server(
        TlsOptions.solana(Lab.SERVER_IDENTITY), EndpointOptions.DEFAULT, Application.sendOnly());
  }

  private Target newTarget() {
    return new Target(startServer().localAddress(), Optional.of(Lab.serverKey()));
  }

  private QuicConnection awaitConnection(Target target) throws Exception {
    return switch (cache.find(target)) {
      case Lookup.Open open -> open.connection();
      case Lookup.Connecting connecting -> Lab.await(connecting.connection());
      case Lookup.BackedOff backedOff -> throw new AssertionError(backedOff);
      case Lookup.Closed closed -> throw new AssertionError(closed);
    };
  }

  @Test
  void reusesAnOpenConnection() throws Exception {
    Target target = newTarget();
    QuicConnection first = awaitConnection(target);
    Lookup.Open secondLookup = assertInstanceOf(Lookup.Open.class, cache.find(target));
    assertSame(first, secondLookup.connection());
    assertEquals(Optional.of("direct"), secondLookup.decision().route());
    assertEquals(1, requests.size());
    assertEquals(Optional.of(Lab.serverKey()), requests.getFirst().pin());
    assertEquals(1, cache.count(CacheEvent.HIT));
    assertEquals(1, cache.count(CacheEvent.MISS));
  }

  @Test
  void evictsTheLeastRecentlyUsed() throws Exception {
    Target first = newTarget();
    Target second = newTarget();
    QuicConnection recentlyUsed = awaitConnection(first);
    QuicConnection leastRecentlyUsed = awaitConnection(second);
    cache.find(first);
    awaitConnection(newTarget());
    assertEquals(2, cache.size());
    assertEquals(CloseReason.Kind.LOCAL, Lab.await(leastRecentlyUsed.closed()).kind());
    assertTrue(recentlyUsed.isOpen());
    assertEquals(1, cache.count(CacheEvent.EVICTED));
  }

  @Test
  void backsOffExponentiallyUntilItConnects() throws Exception {
    reachable = false;
    Target target = newTarget();
    cache.find(target);
    var backoffs = new ArrayList<Duration>();
    for (int i = 0; i < 5; i++) {
      Lookup.BackedOff backedOff = assertInstanceOf(Lookup.BackedOff.class, cache.find(target));
      assertTrue(backedOff.reason().contains("unreachable"));
      backoffs.add(backedOff.pause());
      timer.advance(backedOff.pause());
    }
    for (int i = 0; i < backoffs.size(); i++) {
      long maxMs = 100L << i;
      long backoffMs = backoffs.get(i).toMillis();
      assertTrue(backoffMs >= maxMs / 2 && backoffMs <= maxMs, () -> "backoff delays: " + backoffs);
    }
    reachable = true;
    timer.advance(Duration.ofSeconds(10));
    Lab.await("the connection to open", () -> cache.find(target) instanceof Lookup.Open);
    assertEquals(6, cache.count(CacheEvent.CONNECT_FAILED));
  }

  @Test
  void aLostConnectionIsOpenedAgain() throws Exception {
    QuicServer server = startServer();
    InetSocketAddress address = server.localAddress();
    Target target = new Target(address, Optional.of(Lab.serverKey()));
    QuicConnection first = awaitConnection(target);
    first.close(1, "lost"); // The cache treats this like a close by the peer.
    Lab.await(first.closed());
    Lab.await("connection loss", () -> cache.count(CacheEvent.LOST) == 1);
    assertInstanceOf(Lookup.BackedOff.class, cache.find(target));
    Lab.await(
        "the connection to reopen",
        () -> {
          // Advance on every check, because the cache may not have scheduled the reconnect yet.
          timer.advance(ConnectionCache.INITIAL_BACKOFF);
          return cache.find(target) instanceof Lookup.Open;
        });
    assertEquals(2, cache.count(CacheEvent.CONNECTED));
  }

  @Test
  void keepsAReplacedConnectionOpenForAGracePeriod() throws Exception {
    Target target = newTarget();
    QuicConnection first = awaitConnection(target);
    betterRouteAvailable = true;
    timer.advance(OPTIONS.keepAliveInterval());
    Lab.await("the connection to be replaced", () -> cache.count(CacheEvent.REPLACED) == 1);
    betterRouteAvailable = false;
    QuicConnection second = awaitConnection(target);
    assertNotSame(first, second);
    assertTrue(first.isOpen());
    timer.advance(Duration.ofSeconds(3));
    Lab.await(first.closed());
    assertTrue(second.isOpen());
    assertSame(second, awaitConnection(target));
    assertEquals(0, cache.count(CacheEvent.LOST), "a replaced connection must not count as lost");
    second.close(1, "lost"); // The cache treats this like a close by the peer.
    Lab.await("connection loss", () -> cache.count(CacheEvent.LOST) == 1);
  }

  @Test
  void sendsKeepAlivesUntilAConnectionIsUnused() throws Exception {
    QuicConnection connection = awaitConnection(newTarget());
    timer.advance(OPTIONS.keepAliveInterval().multipliedBy(3));
    assertEquals(3, keepAlives.get());
    timer.advance(ConnectionCache.UNUSED_TIMEOUT);
    assertEquals(0, cache.size());
    assertEquals(1, cache.count(CacheEvent.UNUSED));
    assertEquals("unused", Lab.await(connection.closed()).text());
  }

  @Test
  void aClosedCacheOpensNothing() throws Exception {
    QuicConnection connection = awaitConnection(newTarget());
    cache.close();
    cache.close();
    assertInstanceOf(Lookup.Closed.class, cache.find(newTarget()));
    Lab.await(connection.closed());
    assertFalse(connection.isOpen());
  }

  @Property(tries = 200)
  void backoffStaysWithinItsBounds(@ForAll @IntRange(min = 1, max = 1_000) int failures) {
    var backoff =
        new Backoff(Duration.ofMillis(100), Duration.ofSeconds(10), new SplittableRandom(failures));
    long backoffMs = backoff.pause(failures).toMillis();
    assertTrue(backoffMs >= 50 && backoffMs <= 10_000);
    if (failures > 7) {
      assertTrue(backoffMs >= 5_000);
    }
  }

  @Test
  void failsALookupWhoseEntryIsRemovedBeforeItConnects() {
    reachable = false;
    var self = new AtomicReference<ConnectionCache>();
    // An eviction is reported after the new entry is added, and before it starts to connect.
    CacheObserver closeOnEviction =
        (event, _, _) -> {
          if (event == CacheEvent.EVICTED) {
            Objects.requireNonNull(self.get()).close();
          }
        };
    try (var small =
        new ConnectionCache(
            new StubConnector(),
            _ -> Application.sendOnly(),
            _ -> {},
            new CacheOptions(1, OPTIONS.keepAliveInterval()),
            ReconnectPolicy.USUAL,
            timer,
            new SplittableRandom(1),
            closeOnEviction)) {
      self.set(small);
      assertInstanceOf(Lookup.BackedOff.class, small.find(newTarget()));
      var lookup = assertInstanceOf(Lookup.Connecting.class, small.find(newTarget()));
      assertTrue(lookup.connection().toCompletableFuture().isCompletedExceptionally());
    }
  }
}
