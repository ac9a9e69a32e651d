package org.vexor.masque.link;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/// Races several dialers against each other to obtain a connection (link) to the proxy. Each dialer
/// gets a head start over the next. Confined to the executor's thread.
public final class LinkRace {
  private final ScheduledExecutorService executor;
  private final List<Dialer> dialers;
  private final Duration headStart;
  private final Outcome outcome;
  private final List<String> failures = new ArrayList<>();
  private Optional<ProxyLink> winner = Optional.empty();
  private int startedCount;
  private boolean cancelled;

  /// Receives the results of the race, on the executor's thread.
  public interface Outcome {
    /// Called with the first link that is established.
    void won(ProxyLink link);

    /// Called with a link that is established after the first, and has a more preferred HTTP
    /// version.
    void better(ProxyLink link);

    /// Called when all dialers have failed.
    void lost(String reason);

    /// Called for each dialer that fails.
    default void failed(Dialer dialer, String reason) {}
  }

  /// Creates a race that begins with [#start].
  ///
  /// @param executor a single-threaded executor
  /// @param dialers the dialers, in order of preference
  /// @param headStart how long each dialer runs before the next one starts, measured from the
  ///   completion of its [Dialer#prepare]. The next dialer starts sooner if all earlier ones have
  ///   failed.
  public LinkRace(
      ScheduledExecutorService executor,
      List<Dialer> dialers,
      Duration headStart,
      Outcome outcome) {
    this.executor = executor;
    this.dialers = List.copyOf(dialers);
    this.headStart = headStart;
    this.outcome = outcome;
  }

  /// Starts the race.
  public void start() {
    startNext();
  }

  private void startNext() {
    if (cancelled || winner.isPresent() || startedCount == dialers.size()) {
      return;
    }
    Dialer dialer = dialers.get(startedCount++);
    // Time spent on local setup does not count towards the head start, because it does not indicate
    // a network problem.
    var _ = dialer.prepare().whenCompleteAsync((_, _) -> dial(dialer), executor);
  }

  private void dial(Dialer dialer) {
    if (cancelled) {
      return;
    }
    int startedCountAtDial = startedCount;
    var _ =
        dialer
            .dial()
            .whenCompleteAsync(
                (link, failure) -> {
                  if (failure == null) {
                    onEstablished(link);
                  } else {
                    failed(dialer, DialException.reason(failure));
                  }
                },
                executor);
    if (startedCount < dialers.size()) {
      var _ =
          executor.schedule(
              () -> {
                if (startedCount == startedCountAtDial) {
                  startNext();
                }
              },
              headStart.toNanos(),
              TimeUnit.NANOSECONDS);
    }
  }

  private void onEstablished(ProxyLink link) {
    if (cancelled) {
      link.close("cancelled");
    } else if (winner.isEmpty()) {
      winner = Optional.of(link);
      outcome.won(link);
    } else if (link.version().compareTo(winner.get().version()) < 0) {
      winner = Optional.of(link);
      outcome.better(link);
    } else {
      link.close("another connection was established first");
    }
  }

  private void failed(Dialer dialer, String reason) {
    failures.add(dialer.name() + ": " + reason);
    if (cancelled) {
      return;
    }
    outcome.failed(dialer, reason);
    if (failures.size() == dialers.size() && winner.isEmpty()) {
      outcome.lost(String.join("; ", failures));
    } else if (failures.size() == startedCount) {
      startNext();
    }
  }

  /// Cancels the race. The [Outcome] receives no more calls, and links that are established later
  /// are closed.
  public void cancel() {
    cancelled = true;
  }
}
