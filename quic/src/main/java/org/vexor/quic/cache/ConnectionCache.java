package org.vexor.quic.cache;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.vexor.base.EnumCounters;
import org.vexor.quic.Application;
import org.vexor.quic.CloseReason;
import org.vexor.quic.ConnectRequest;
import org.vexor.quic.KeepAlive;
import org.vexor.quic.QuicConnection;
import org.vexor.quic.path.RouteDecision;
import org.vexor.quic.path.RoutedConnection;
import org.vexor.quic.path.Timer;

/// Keeps connections to many peers, reconnects lost ones, and closes unused ones. Thread-safe; the
/// lock is never held while waiting for the network.
public final class ConnectionCache implements AutoCloseable {
  private static final int CLOSE_CODE = 0;

  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

  /// How long an entry is kept without a lookup; checked once per keep-alive interval.
  static final Duration UNUSED_TIMEOUT = Duration.ofMinutes(2);

  /// The initial backoff before reconnecting, which doubles with each further failure. Jitter
  /// shortens each delay by up to half.
  static final Duration INITIAL_BACKOFF = Duration.ofMillis(100);

  /// Short, so that a peer is reached soon after an outage. A [ReconnectPolicy] can require a
  /// longer delay, and the [Connector] can rate-limit handshakes.
  private static final Duration MAX_BACKOFF = Duration.ofSeconds(1);

  /// How long a replaced connection stays open, so that its data can be acknowledged.
  private static final Duration HANDOVER_GRACE = Duration.ofSeconds(2);

  private final Connector connector;
  private final Function<Target, Application> applications;
  private final KeepAlive keepAlive;
  private final CacheOptions options;
  private final ReconnectPolicy minBackoffRule;
  private final Timer timer;
  private final Backoff backoff;
  private final CacheObserver observer;
  private final EnumCounters<CacheEvent> counts = new EnumCounters<>(CacheEvent.class);

  /// The entries in access order, least recently used first.
  private final Map<Target, Entry> entries = new LinkedHashMap<>(16, 0.75f, true);

  private boolean closed;

  /// Creates a cache, and schedules its periodic maintenance.
  ///
  /// @param applications creates the application for a connection to a target
  /// @param minBackoffRule returns the minimum backoff for each close reason
  /// @param random the source of backoff jitter
  public ConnectionCache(
      Connector connector,
      Function<Target, Application> applications,
      KeepAlive keepAlive,
      CacheOptions options,
      ReconnectPolicy minBackoffRule,
      Timer timer,
      RandomGenerator random,
      CacheObserver observer) {
    this.connector = connector;
    this.applications = applications;
    this.keepAlive = keepAlive;
    this.options = options;
    this.minBackoffRule = minBackoffRule;
    this.timer = timer;
    this.backoff = new Backoff(INITIAL_BACKOFF, MAX_BACKOFF, random);
    this.observer = observer;
    timer.after(options.keepAliveInterval(), this::maintain);
  }

  /// Looks up a target and marks it as used. Starts connecting if the target has no entry yet.
  public Lookup find(Target target) {
    Entry entry;
    List<QuicConnection> evicted;
    synchronized (this) {
      if (closed) {
        return new Lookup.Closed();
      }
      entry = entries.get(target);
      if (entry != null) {
        entry.lastUsedNs = timer.nowNs();
        record(entry.isOpen() ? CacheEvent.HIT : CacheEvent.MISS, target, "");
        return entry.lookup();
      }
      record(CacheEvent.MISS, target, "");
      entry = new Entry(target, timer.nowNs());
      entries.put(target, entry);
      evicted = evict();
    }
    evicted.forEach(each -> each.close(CLOSE_CODE, "evicted"));
    entry.connect();
    synchronized (this) {
      return entry.lookup();
    }
  }

  /// Removes the entries that exceed the capacity, and returns their connections for closing.
  private List<QuicConnection> evict() {
    var evicted = new ArrayList<QuicConnection>();
    Iterator<Entry> leastRecentlyUsed = entries.values().iterator();
    while (entries.size() > options.capacity()) {
      Entry entry = leastRecentlyUsed.next();
      leastRecentlyUsed.remove();
      record(CacheEvent.EVICTED, entry.target, "");
      evicted.addAll(entry.markRemoved());
    }
    return evicted;
  }

  /// Sends keep-alives, closes unused entries and tries better routes. Reschedules itself.
  private void maintain() {
    var openConnections = new ArrayList<QuicConnection>();
    var openEntries = new ArrayList<Entry>();
    var idleConnections = new ArrayList<QuicConnection>();
    synchronized (this) {
      if (closed) {
        return;
      }
      long nowNs = timer.nowNs();
      Iterator<Entry> iterator = entries.values().iterator();
      while (iterator.hasNext()) {
        Entry entry = iterator.next();
        if (nowNs - entry.lastUsedNs > UNUSED_TIMEOUT.toNanos()) {
          iterator.remove();
          record(CacheEvent.UNUSED, entry.target, "");
          idleConnections.addAll(entry.markRemoved());
        } else if (entry.isOpen()) {
          record(CacheEvent.KEPT_ALIVE, entry.target, "");
          openConnections.addAll(entry.open);
          openEntries.add(entry);
        }
      }
    }
    idleConnections.forEach(each -> each.close(CLOSE_CODE, "unused"));
    openConnections.forEach(keepAlive::send);
    openEntries.forEach(Entry::tryBetterRoute);
    timer.after(options.keepAliveInterval(), this::maintain);
  }

  /// Returns how often an event has occurred.
  public long count(CacheEvent event) {
    return counts.of(event).sum();
  }

  private void record(CacheEvent event, Target target, String detail) {
    counts.of(event).increment();
    observer.on(event, target, detail);
  }

  /// Returns the number of entries, in any state.
  public synchronized int size() {
    return entries.size();
  }

  /// Closes all connections, and stops reconnecting.
  @Override
  public void close() {
    var connections = new ArrayList<QuicConnection>();
    synchronized (this) {
      closed = true;
      entries.values().forEach(entry -> connections.addAll(entry.markRemoved()));
      entries.clear();
    }
    connections.forEach(each -> each.close(CLOSE_CODE, "cache closed"));
  }

  /// The state of one target, guarded by the cache's lock.
  private final class Entry {
    private final Target target;
    private long lastUsedNs;
    private long openedNs;
    private long backoffUntilNs;
    private String lastFailure = "";
    private int failures;
    private boolean connecting = true;
    private boolean tryingBetterRoute;

    /// Whether the entry has left the cache: it was evicted or unused, or the cache was closed.
    private boolean removed;

    private CompletableFuture<QuicConnection> pendingConnection = new CompletableFuture<>();

    /// The open connection as a list of one element, or an empty list.
    private List<QuicConnection> open = List.of();

    /// The route decision of the open connection as a list of one element, or an empty list.
    private List<RouteDecision> decision = List.of();

    private Entry(Target target, long nowNs) {
      this.target = target;
      this.lastUsedNs = nowNs;
    }

    private boolean isOpen() {
      return !open.isEmpty();
    }

    private Lookup lookup() {
      if (isOpen()) {
        return new Lookup.Open(open.getFirst(), decision.getFirst());
      }
      return connecting
          ? new Lookup.Connecting(pendingConnection.minimalCompletionStage())
          : new Lookup.BackedOff(
              Duration.ofNanos(Math.max(0, backoffUntilNs - timer.nowNs())), lastFailure);
    }

    /// Marks the entry as removed, and returns its connection for the caller to close.
    private List<QuicConnection> markRemoved() {
      removed = true;
      List<QuicConnection> connectionToClose = open;
      open = List.of();
      decision = List.of();
      return connectionToClose;
    }

    private void connect() {
      CompletableFuture<QuicConnection> pendingResult;
      boolean wasRemoved;
      synchronized (ConnectionCache.this) {
        wasRemoved = removed;
        if (!wasRemoved) {
          connecting = true;
          if (pendingConnection.isDone()) {
            pendingConnection = new CompletableFuture<>();
          }
          record(CacheEvent.CONNECT_STARTED, target, "");
        }
        pendingResult = pendingConnection;
      }
      if (wasRemoved) {
        pendingResult.completeExceptionally(
            new IllegalStateException(target.remote() + ": removed from the connection cache"));
        return;
      }
      var _ =
          connector
              .connect(request())
              .whenComplete(
                  (routed, failure) -> {
                    if (failure == null) {
                      onConnected(routed);
                    } else {
                      onFailure(
                          CacheEvent.CONNECT_FAILED,
                          String.valueOf(failure.getMessage()),
                          Duration.ZERO);
                    }
                  });
    }

    private ConnectRequest request() {
      return new ConnectRequest(
          target.remote(),
          target.remote().getHostString(),
          target.key(),
          CONNECT_TIMEOUT,
          applications.apply(target));
    }

    /// Tries to connect over a better route, unless such an attempt is in progress.
    private void tryBetterRoute() {
      RouteDecision current;
      synchronized (ConnectionCache.this) {
        if (removed || tryingBetterRoute || !isOpen()) {
          return;
        }
        tryingBetterRoute = true;
        current = decision.getFirst();
      }
      Optional<CompletionStage<RoutedConnection>> betterAttempt =
          connector.better(current, request());
      if (betterAttempt.isEmpty()) {
        betterRouteAttemptEnded();
        return;
      }
      var _ =
          betterAttempt
              .get()
              .whenComplete(
                  (routed, failure) -> {
                    betterRouteAttemptEnded();
                    if (failure == null) {
                      onBetterRouteConnected(routed);
                    }
                  });
    }

    private void betterRouteAttemptEnded() {
      synchronized (ConnectionCache.this) {
        tryingBetterRoute = false;
      }
    }

    private void onBetterRouteConnected(RoutedConnection routed) {
      boolean isAccepted;
      synchronized (ConnectionCache.this) {
        isAccepted = !removed && isOpen();
        // Schedule the old connection's close before the observer is notified. If the entry is no
        // longer open, close the new connection instead.
        closeLater(
            isAccepted ? open : List.of(routed.connection()),
            isAccepted ? HANDOVER_GRACE : Duration.ZERO,
            isAccepted ? "replaced by a better route" : "cancelled");
        if (isAccepted) {
          openedNs = timer.nowNs();
          open = List.of(routed.connection());
          decision = List.of(routed.decision());
          record(CacheEvent.REPLACED, target, routed.decision().toString());
        }
      }
      if (isAccepted) {
        watchForClose(routed.connection());
      }
    }

    private void watchForClose(QuicConnection connection) {
      var _ = connection.closed().thenAccept(cause -> onConnectionClosed(connection, cause));
    }

    private void closeLater(List<QuicConnection> connections, Duration delay, String reason) {
      timer.after(delay, () -> connections.forEach(each -> each.close(CLOSE_CODE, reason)));
    }

    private void onConnected(RoutedConnection routed) {
      CompletableFuture<QuicConnection> pendingResult;
      boolean wasRemoved;
      synchronized (ConnectionCache.this) {
        wasRemoved = removed;
        pendingResult = pendingConnection;
        if (!wasRemoved) {
          connecting = false;
          openedNs = timer.nowNs();
          open = List.of(routed.connection());
          decision = List.of(routed.decision());
          record(CacheEvent.CONNECTED, target, routed.decision().toString());
        }
      }
      if (wasRemoved) {
        routed.connection().close(CLOSE_CODE, "cancelled");
        pendingResult.completeExceptionally(
            new IllegalStateException(target.remote() + ": removed from the connection cache"));
        return;
      }
      pendingResult.complete(routed.connection());
      watchForClose(routed.connection());
    }

    /// Handles a closed connection. The backoff is reset only if the connection lasted at least as
    /// long as the maximum backoff, because a peer that closes connections early may be refusing
    /// this client.
    private void onConnectionClosed(QuicConnection connection, CloseReason reason) {
      synchronized (ConnectionCache.this) {
        if (!open.contains(connection)) {
          return; // The connection was replaced, or the entry was removed.
        }
        if (timer.nowNs() - openedNs >= MAX_BACKOFF.toNanos()) {
          failures = 0;
        }
      }
      onFailure(CacheEvent.LOST, reason.toString(), minBackoffRule.atLeast(reason));
    }

    private void onFailure(CacheEvent event, String cause, Duration minBackoff) {
      CompletableFuture<QuicConnection> pendingResult;
      Duration retryDelay;
      boolean shouldRetry;
      synchronized (ConnectionCache.this) {
        pendingResult = pendingConnection;
        shouldRetry = !removed;
        open = List.of();
        decision = List.of();
        connecting = false;
        if (shouldRetry) {
          lastFailure = cause;
          failures++;
          record(event, target, cause);
        }
        Duration backoffDelay = backoff.pause(Math.max(1, failures));
        retryDelay = backoffDelay.compareTo(minBackoff) > 0 ? backoffDelay : minBackoff;
        backoffUntilNs = timer.nowNs() + retryDelay.toNanos();
      }
      pendingResult.completeExceptionally(
          new IllegalStateException(target.remote() + ": " + cause));
      if (shouldRetry) {
        timer.after(retryDelay, this::connect);
      }
    }
  }
}
