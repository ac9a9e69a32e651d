package org.vexor.quic.path;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.vexor.quic.ConnectRequest;
import org.vexor.quic.QuicConnection;
import org.vexor.quic.path.RouteAttempt.Outcome;
import org.vexor.quic.path.RouteDecision.Reason;

/// Runs the route attempts for one connection, and completes [#result] with the first that
/// succeeds. Attempts may complete on different threads. Thread-safe.
final class RouteSelection {
  /// The reason phrase for closing a connection that lost the race.
  private static final String RACE_LOST_PHRASE = "another route was faster";

  private final ConnectRequest request;
  private final RoutePolicy policy;
  private final Timer timer;
  private final Consumer<RouteDecision> observer;
  private final CompletableFuture<RoutedConnection> result = new CompletableFuture<>();
  private final List<RouteAttempt> attempts = new ArrayList<>();
  private final List<RunningAttempt> running = new ArrayList<>();

  /// Whether a route has won or the selection has failed. Attempts that end later are ignored, and
  /// their connections are closed.
  private final List<Throwable> failures = new ArrayList<>();

  private boolean decided;

  RouteSelection(
      ConnectRequest request, RoutePolicy policy, Timer timer, Consumer<RouteDecision> observer) {
    this.request = request;
    this.policy = policy;
    this.timer = timer;
    this.observer = observer;
  }

  private record RunningAttempt(Route route, long startedNs) {}

  private interface FailureAction {
    void run();
  }

  InetSocketAddress remote() {
    return request.remote();
  }

  CompletableFuture<RoutedConnection> result() {
    return result;
  }

  synchronized List<RouteAttempt> attempts() {
    return List.copyOf(attempts);
  }

  /// Tries the only route that the policy allows.
  void connectOnlyOver(Route route) {
    attempt(route, request, Reason.POLICY, this::failIfExhausted);
  }

  /// Tries the tunnel that the policy requires, or fails at once if none is available.
  void connectOnlyOver(Optional<Route> route) {
    if (route.isPresent()) {
      connectOnlyOver(route.get());
    } else {
      fail(Reason.NO_TUNNEL);
    }
  }

  /// Tries the direct route alone, because no tunnel is available as a fallback.
  void connectWithoutFallback(Route route) {
    attempt(route, request, Reason.DIRECT_PREFERRED, () -> fail(Reason.NO_TUNNEL));
  }

  /// Tries the tunnel without trying the direct route. If the tunnel connects, the decision records
  /// `reason` as the explanation.
  void skipDirect(Route tunnel, Reason reason) {
    attempt(tunnel, request, reason, this::failIfExhausted);
  }

  /// Tries the direct route while a tunnelled connection is open. A failure is not reported to the
  /// observer.
  void retryDirect(Route direct) {
    attempt(
        direct,
        request,
        Reason.DIRECT_AGAIN,
        () -> fail(Reason.NOTHING_CAME_THROUGH, decision -> {}));
  }

  /// Tries the direct route for at most `directTimeout`, and the tunnel if that attempt fails.
  void withFallback(Route direct, Route tunnel, Duration directTimeout) {
    Duration timeout =
        request.timeout().compareTo(directTimeout) < 0 ? request.timeout() : directTimeout;
    attempt(
        direct,
        request.withTimeout(timeout),
        Reason.DIRECT_PREFERRED,
        () -> attempt(tunnel, request, Reason.DIRECT_FAILED, this::failIfExhausted));
  }

  /// Tries the direct route, and also starts trying the tunnel after `headStart` or as soon as the
  /// direct attempt fails.
  void race(Route direct, Route tunnel, Duration headStart) {
    var startTunnel =
        new Once(() -> attempt(tunnel, request, Reason.WON_RACE, this::failIfExhausted));
    attempt(
        direct,
        request,
        Reason.WON_RACE,
        () -> {
          startTunnel.run();
          failIfExhausted();
        });
    timer.after(headStart, startTunnel);
  }

  /// Runs a task at most once, and only while the selection is undecided. A race uses it to start
  /// the second attempt either after the head start or when the first attempt fails.
  private final class Once implements Runnable {
    private final Runnable task;
    private boolean ran;

    private Once(Runnable task) {
      this.task = task;
    }

    @Override
    public void run() {
      synchronized (RouteSelection.this) {
        if (ran || decided) {
          return;
        }
        ran = true;
      }
      task.run();
    }
  }

  private void attempt(
      Route route, ConnectRequest attemptRequest, Reason successReason, FailureAction onFailure) {
    var runningAttempt = new RunningAttempt(route, timer.nowNs());
    synchronized (this) {
      running.add(runningAttempt);
    }
    var _ =
        route
            .connect(attemptRequest)
            .whenComplete(
                (connection, failure) -> {
                  if (failure == null) {
                    onAttemptConnected(runningAttempt, connection, successReason);
                  } else {
                    onAttemptFailed(runningAttempt, failure, onFailure);
                  }
                });
  }

  private void onAttemptConnected(RunningAttempt winner, QuicConnection connection, Reason reason) {
    synchronized (this) {
      running.remove(winner);
      if (!decided) {
        recordAttempt(winner, Outcome.CONNECTED, "");
        running.forEach(other -> recordAttempt(other, Outcome.OVERTAKEN, ""));
        decided = true;
      } else {
        connection.close(0, RACE_LOST_PHRASE);
        return;
      }
    }
    RouteDecision decision = decision(Optional.of(winner.route().name()), reason);
    observer.accept(decision);
    result.complete(new RoutedConnection(connection, decision));
  }

  private void onAttemptFailed(
      RunningAttempt failedAttempt, Throwable failure, FailureAction onFailure) {
    synchronized (this) {
      running.remove(failedAttempt);
      if (decided) {
        return;
      }
      Throwable cause =
          failure instanceof CompletionException && failure.getCause() != null
              ? failure.getCause()
              : failure;
      failures.add(cause);
      recordAttempt(failedAttempt, Outcome.FAILED, String.valueOf(cause.getMessage()));
    }
    onFailure.run();
  }

  private void recordAttempt(RunningAttempt attempt, Outcome outcome, String detail) {
    Duration duration = Duration.ofNanos(timer.nowNs() - attempt.startedNs());
    attempts.add(new RouteAttempt(attempt.route().name(), outcome, duration, detail));
  }

  private void failIfExhausted() {
    synchronized (this) {
      if (!running.isEmpty()) {
        return;
      }
    }
    fail(Reason.NOTHING_CAME_THROUGH);
  }

  private void fail(Reason reason) {
    fail(reason, observer);
  }

  private void fail(Reason reason, Consumer<RouteDecision> listener) {
    synchronized (this) {
      if (decided) {
        return;
      }
      decided = true;
    }
    RouteDecision decision = decision(Optional.empty(), reason);
    listener.accept(decision);
    var failure = new NoRouteException(decision);
    failures.forEach(failure::addSuppressed);
    result.completeExceptionally(failure);
  }

  private RouteDecision decision(Optional<String> route, Reason reason) {
    return new RouteDecision(request.remote(), policy, route, reason, attempts());
  }
}
