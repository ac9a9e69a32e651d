package org.vexor.solana.rpc;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Predicate;
import org.vexor.base.Shutdown;
import org.vexor.solana.http.Futures;

/// Chooses among the URLs of a client, and demotes those that fail or lag. Thread-safe.
final class Failover {
  static final int NODE_UNHEALTHY = -32005;

  /// A node further behind another one is demoted.
  private static final long MAX_LAG_SLOTS = 32;

  /// How often all nodes are compared, since one that lags may still advance.
  private static final long COMPARISON_INTERVAL_NS = TimeUnit.SECONDS.toNanos(30);

  /// How long the first poll waits for the comparison. Later polls do not wait.
  private static final Duration FIRST_COMPARISON_WAIT = Duration.ofSeconds(3);

  /// Longer than a slot.
  private static final long CONFIRMATION_PAUSE_NS = TimeUnit.SECONDS.toNanos(1);

  /// Errors that depend on the node, not on the request: the method is missing, or the node is
  /// behind or keeps no history (Agave's rpc-client-api/src/custom_error.rs).
  private static final Set<Integer> NODE_ERRORS =
      Set.of(
          RpcException.NO_RESPONSE,
          RpcException.METHOD_NOT_FOUND,
          NODE_UNHEALTHY,
          -32011,
          RpcException.WRONG_CLUSTER);

  /// Errors of a healthy node: it lacks a method, an index, history or the very latest slot.
  private static final Set<Integer> HEALTHY_ERRORS =
      Set.of(
          RpcException.METHOD_NOT_FOUND,
          RpcException.MIN_CONTEXT_SLOT_NOT_REACHED,
          -32602,
          -32001,
          -32004,
          -32007,
          -32009,
          -32010,
          -32011,
          -32014);

  /// Methods with side effects, which are repeated only after one of [#NODE_ERRORS].
  private static final Set<String> WRITES = Set.of("sendTransaction", "requestAirdrop");

  /// One request to one node.
  interface Request<T> {
    T send(RpcEndpoint endpoint) throws RpcException;
  }

  private final List<RpcEndpoint> endpoints;
  private volatile long comparisonDueNs = System.nanoTime();

  /// The slot that the latest comparison returned.
  private volatile long comparedSlot;

  private volatile Optional<Thread> comparison = Optional.empty();

  /// @param endpoints in order of preference
  Failover(List<RpcEndpoint> endpoints) {
    this.endpoints = endpoints;
  }

  /// See [RpcClient#forProxy].
  Failover forProxy(RateLimiter.Caller caller, Duration timeout) {
    return new Failover(
        endpoints.stream().map(endpoint -> endpoint.forProxy(caller, timeout)).toList());
  }

  /// Like [#callAsync], with all requests on the calling thread.
  <T> T call(String method, Request<T> request, Predicate<T> isConclusive) throws RpcException {
    return join(
        callAsync(method, endpoint -> Futures.now(() -> request.send(endpoint)), isConclusive));
  }

  /// Returns the result of a completed call, or throws its failure.
  static <T> T join(CompletableFuture<T> call) throws RpcException {
    if (!call.isCompletedExceptionally()) {
      return call.resultNow();
    }
    switch (call.exceptionNow()) {
      case RpcException e -> throw e;
      case Error e -> throw e;
      case RuntimeException e -> throw e;
      case Throwable e -> throw new IllegalStateException(e);
    }
  }

  /// Tries the nodes until one gives a conclusive result. Otherwise returns the first result, or
  /// fails with the most informative [RpcException].
  <T> CompletableFuture<T> callAsync(
      String method,
      Function<RpcEndpoint, CompletableFuture<T>> request,
      Predicate<T> isConclusive) {
    return new Call<>(method, request, isConclusive).tryNext();
  }

  /// The attempts of one call, which follow each other.
  private final class Call<T> {
    private final String method;
    private final Function<RpcEndpoint, CompletableFuture<T>> request;
    private final Predicate<T> isConclusive;
    private final Iterator<RpcEndpoint> remaining = inOrder().iterator();
    private final Map<RpcEndpoint, RpcException> failures = new LinkedHashMap<>();
    private final List<T> inconclusive = new ArrayList<>();
    private Optional<RpcException> rejection = Optional.empty();

    Call(
        String method,
        Function<RpcEndpoint, CompletableFuture<T>> request,
        Predicate<T> isConclusive) {
      this.method = method;
      this.request = request;
      this.isConclusive = isConclusive;
    }

    CompletableFuture<T> tryNext() {
      RpcEndpoint endpoint = remaining.hasNext() ? remaining.next() : null;
      // A timeout is not worth the risk once another node has responded.
      if (endpoint != null && !(endpoint.isDown() && isAnotherUp())) {
        return request
            .apply(endpoint)
            .thenApply(Collections::singletonList) // a reader may return null
            .exceptionallyCompose(failure -> onFailure(endpoint, failure))
            .thenCompose(
                value -> value.isEmpty() ? tryNext() : onValue(endpoint, value.getFirst()));
      }
      return inconclusive.isEmpty()
          ? CompletableFuture.failedFuture(
              rejection.orElseGet(() -> mostInformative(List.copyOf(failures.values()))))
          : CompletableFuture.completedFuture(inconclusive.getFirst());
    }

    private boolean isAnotherUp() {
      return rejection.isPresent()
          || !inconclusive.isEmpty()
          || failures.values().stream()
              .anyMatch(e -> e.code() == RpcException.METHOD_NOT_FOUND || e.isDeferred());
    }

    private CompletableFuture<T> onValue(RpcEndpoint endpoint, T value) {
      endpoint.recordOutcome(Optional.empty());
      if (isConclusive.test(value)) {
        failures.forEach(Failover::demoteIfUnhealthy);
        return CompletableFuture.completedFuture(value);
      }
      inconclusive.add(value);
      return tryNext();
    }

    /// Completes without a value if the next node should be tried.
    private CompletableFuture<List<T>> onFailure(RpcEndpoint endpoint, Throwable failure) {
      if (!(Futures.cause(failure) instanceof RpcException e)) {
        return CompletableFuture.failedFuture(failure);
      }
      recordFailure(endpoint, e);
      if (!NODE_ERRORS.contains(e.code())) {
        if (WRITES.contains(method)) {
          return CompletableFuture.failedFuture(e);
        }
        rejection = Optional.of(rejection.orElse(e));
      }
      failures.put(endpoint, e);
      return CompletableFuture.completedFuture(List.of());
    }
  }

  /// Returns the slot of the preferred node that is not far behind another. At first and
  /// periodically, all nodes are compared on another thread, since a silent one would delay the
  /// poll.
  long pollSlot(long expected, Request<Long> request) throws RpcException {
    if (endpoints.size() > 1 && System.nanoTime() - comparisonDueNs >= 0) {
      comparisonDueNs = System.nanoTime() + COMPARISON_INTERVAL_NS;
      boolean isFirst = comparison.isEmpty();
      Thread thread = Thread.ofVirtual().name("rpc-comparison").start(() -> compareAll(request));
      comparison = Optional.of(thread);
      try {
        boolean _ = thread.join(isFirst ? FIRST_COMPARISON_WAIT : Duration.ZERO);
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      }
    }
    return compare(Math.max(expected, comparedSlot - MAX_LAG_SLOTS), request);
  }

  /// Abandons a comparison that is in progress.
  void close() {
    comparison.ifPresent(Thread::interrupt);
    comparison.ifPresent(Shutdown::join);
  }

  private void compareAll(Request<Long> request) {
    try {
      comparedSlot = compare(Long.MAX_VALUE, request);
    } catch (RpcException _) {
      // Each node has recorded its failure, and the next poll reports it.
    }
  }

  /// Queries the nodes in the configured order, lagging ones included, until one has reached
  /// `expected`. Marks those that are far behind the highest, and returns the slot of the first
  /// that is not.
  private long compare(long expected, Request<Long> request) throws RpcException {
    Map<RpcEndpoint, Long> slots = new LinkedHashMap<>();
    Map<RpcEndpoint, RpcException> failures = new LinkedHashMap<>();
    for (RpcEndpoint endpoint : sorted(Comparator.comparing(RpcEndpoint::isDown))) {
      if (endpoint.isDown() && !slots.isEmpty()) {
        break;
      }
      try {
        long slot = readSlot(endpoint, request);
        if (slots.isEmpty() || isSameCluster(slots.keySet().iterator().next(), endpoint)) {
          slots.put(endpoint, slot);
          if (slot >= expected) {
            break;
          }
        }
      } catch (RpcException e) {
        failures.put(endpoint, e);
      }
    }
    if (slots.isEmpty()) {
      throw mostInformative(List.copyOf(failures.values()));
    }
    confirmLag(slots, expected == Long.MAX_VALUE, request);
    long highest = highest(slots);
    failures.forEach(Failover::demoteIfUnhealthy);
    slots.forEach(
        (endpoint, slot) ->
            endpoint.setLag(
                highest - slot <= MAX_LAG_SLOTS
                    ? Optional.empty()
                    : Optional.of(
                        "%s is %,d slots behind another RPC node"
                            .formatted(endpoint.url(), highest - slot))));
    return slots.values().stream()
        .filter(slot -> highest - slot <= MAX_LAG_SLOTS)
        .findFirst()
        .orElse(highest);
  }

  /// Reads `slots` again if a node seems to lag, since a silent node may have delayed the later
  /// responses. The periodic comparison pauses before that, to learn which nodes advance.
  private static void confirmLag(
      Map<RpcEndpoint, Long> slots, boolean isComparison, Request<Long> request) {
    long highest = Collections.max(slots.values());
    if (slots.entrySet().stream()
        .noneMatch(
            each ->
                highest - each.getValue() > MAX_LAG_SLOTS
                    && (isComparison || !each.getKey().isLagging()))) {
      return;
    }
    if (isComparison) {
      LockSupport.parkNanos(CONFIRMATION_PAUSE_NS);
    }
    for (Map.Entry<RpcEndpoint, Long> entry : slots.entrySet()) {
      try {
        entry.setValue(readSlot(entry.getKey(), request));
      } catch (RpcException _) {
        // The node has recorded its failure, and its first response stands.
      }
    }
  }

  /// Returns the highest slot of the nodes that advance, or of all nodes if none does. After a
  /// cluster restart, a node may stand still at a higher slot.
  private static long highest(Map<RpcEndpoint, Long> slots) {
    return slots.entrySet().stream()
        .filter(each -> each.getKey().isAdvancing())
        .mapToLong(Map.Entry::getValue)
        .max()
        .orElse(Collections.max(slots.values()));
  }

  private static long readSlot(RpcEndpoint endpoint, Request<Long> request) throws RpcException {
    try {
      long slot = request.send(endpoint);
      endpoint.recordOutcome(Optional.empty());
      endpoint.recordSlot(slot);
      return slot;
    } catch (RpcException e) {
      recordFailure(endpoint, e);
      throw e;
    }
  }

  /// Slots of different clusters are not comparable.
  private static boolean isSameCluster(RpcEndpoint preferred, RpcEndpoint other) {
    Optional<String> expected = preferred.genesis();
    if (expected.isEmpty() || other.genesis().map(expected.get()::equals).orElse(true)) {
      return true;
    }
    other.recordOutcome(
        Optional.of(
            new RpcException(
                other.url() + " serves another cluster than " + preferred.url(),
                RpcException.WRONG_CLUSTER)));
    return false;
  }

  private static void recordFailure(RpcEndpoint endpoint, RpcException e) {
    boolean isOutage =
        e.code() == RpcException.NO_RESPONSE || e.code() == RpcException.WRONG_CLUSTER;
    if (!e.isDeferred()) {
      endpoint.recordOutcome(isOutage ? Optional.of(e) : Optional.empty());
    }
  }

  /// Called once another node has served the request, which shows that the request was valid.
  private static void demoteIfUnhealthy(RpcEndpoint endpoint, RpcException failure) {
    if (!HEALTHY_ERRORS.contains(failure.code()) && !failure.isDeferred()) {
      endpoint.recordOutcome(Optional.of(failure));
    }
  }

  /// The rate limit pause that ends first; or else a response rather than an outage, since the
  /// caller may know another name of the method.
  private static RpcException mostInformative(List<RpcException> failures) {
    RpcException best = failures.getFirst();
    for (RpcException failure : failures) {
      boolean isResponse =
          failure.code() != RpcException.NO_RESPONSE
              && best.code() == RpcException.NO_RESPONSE
              && best.retryAfter().isEmpty();
      best = isResponse || endsSooner(failure, best) ? failure : best;
    }
    return best;
  }

  private static boolean endsSooner(RpcException e, RpcException other) {
    return e.retryAfter().isPresent()
        && other.retryAfter().map(pause -> e.retryAfter().get().compareTo(pause) < 0).orElse(true);
  }

  /// Healthy nodes in the configured order, then lagging ones, then those that have just failed.
  List<RpcEndpoint> inOrder() {
    return sorted(Comparator.comparing(RpcEndpoint::isDown).thenComparing(RpcEndpoint::isLagging));
  }

  private List<RpcEndpoint> sorted(Comparator<RpcEndpoint> order) {
    return endpoints.size() == 1 ? endpoints : endpoints.stream().sorted(order).toList();
  }

  List<String> troubles() {
    return endpoints.stream().flatMap(endpoint -> endpoint.failureReason().stream()).toList();
  }
}
