package org.vexor.serve.rpc;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.vexor.serve.rpc.SignatureSubscriptions.Watch;
import org.vexor.serve.rpc.SubscriptionSource.StaleResponseException;
import org.vexor.solana.rpc.RpcException;

/// Polls the statuses of the [SignatureSubscriptions], and tells them while polls keep failing. One
/// thread calls [#poll], which holds the subscriptions' lock except during a request.
final class SignaturePoller {
  /// The time within which a poll must succeed, counted from the start of the first attempt.
  static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final SubscriptionSource source;
  private final SignatureSubscriptions subscriptions;
  private final Object lock;
  private final Scheduler scheduler;

  /// Present from the start of a poll until one succeeds.
  private Optional<Runnable> cancelTimeout = Optional.empty();

  private long successCount;
  private volatile boolean isRateLimited;
  private volatile Optional<String> failure = Optional.empty();

  /// @param scheduler runs its tasks with `lock` held
  SignaturePoller(
      SubscriptionSource source,
      SignatureSubscriptions subscriptions,
      Object lock,
      Scheduler scheduler) {
    this.source = source;
    this.subscriptions = subscriptions;
    this.lock = lock;
    this.scheduler = scheduler;
  }

  /// Why the latest poll failed or is late.
  Optional<String> failure() {
    return failure;
  }

  void poll() {
    if (isRateLimited) {
      return;
    }
    int perCall = source.maxSignatures();
    List<Watch> due;
    synchronized (lock) {
      due = subscriptions.nextToPoll(perCall);
      if (cancelTimeout.isEmpty() && !due.isEmpty()) {
        startTimeout(/* isRepeated= */ false);
      }
    }
    try {
      pollInBatches(due, perCall);
      synchronized (lock) {
        successCount++;
        cancelTimeout.ifPresent(Runnable::run);
        cancelTimeout = Optional.empty();
        failure = Optional.empty();
      }
    } catch (IOException e) {
      if (!(e instanceof RpcException call && call.isDeferred())) {
        failure = Optional.of(String.valueOf(e.getMessage()));
      }
      if (e instanceof RpcException error && error.retryAfter().isPresent()) {
        isRateLimited = true;
        var _ = scheduler.schedule(error.retryAfter().get(), () -> isRateLimited = false);
      }
    }
  }

  private void pollInBatches(List<Watch> due, int perCall) throws IOException {
    Optional<IOException> stale = Optional.empty();
    for (int from = 0; from < due.size(); from += perCall) {
      List<Watch> batch = due.subList(from, Math.min(due.size(), from + perCall));
      List<Optional<TransactionStatus>> statuses;
      try {
        statuses = source.currentStatuses(batch.stream().map(Watch::signature).toList());
      } catch (StaleResponseException e) {
        statuses = e.statuses();
        stale = Optional.of(e);
      }
      synchronized (lock) {
        for (int i = 0; i < batch.size(); i++) {
          batch.get(i).onStatus(statuses.get(i));
        }
      }
    }
    if (stale.isPresent()) {
      throw stale.get();
    }
  }

  private void startTimeout(boolean isRepeated) {
    long successCountAtStart = successCount;
    Runnable onTimeout =
        () -> {
          // A timer that has already started cannot be cancelled.
          if (successCount == successCountAtStart) {
            failure =
                failure.or(() -> Optional.of("no response within " + TIMEOUT.toSeconds() + " s"));
            subscriptions.onPollsFailing(isRepeated);
            startTimeout(/* isRepeated= */ true);
          }
        };
    cancelTimeout = Optional.of(scheduler.schedule(TIMEOUT, onTimeout));
  }
}
