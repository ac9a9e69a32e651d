package org.vexor.serve.rpc;

import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.vexor.serve.rpc.SignatureSubscriptions.Watch;
import org.vexor.serve.rpc.SubscriptionSource.StaleResponseException;
import org.vexor.solana.Signature;
import org.vexor.solana.rpc.RpcException;

/// Polls the statuses of the [SignatureSubscriptions], and tells them when polls fail or are late.
/// One thread calls [#poll], which holds the subscriptions' lock except during a request.
final class SignaturePoller {
  /// A response that takes longer counts as a missed poll, since a blockhash can expire meanwhile.
  static final Duration MAX_DELAY = Duration.ofSeconds(2);

  /// After a gap of this length, the history is searched. An RPC node keeps recent statuses for 300
  /// slots, which is a minute or more.
  static final Duration LONG_GAP = Duration.ofSeconds(30);

  /// The delay after a failed search of the history.
  static final Duration SEARCH_BACKOFF = Duration.ofSeconds(5);

  /// The error of an Agave node that keeps no transaction history.
  private static final int HISTORY_NOT_AVAILABLE = -32011;

  private final SubscriptionSource source;
  private final SignatureSubscriptions subscriptions;
  private final Object lock;
  private final Scheduler scheduler;

  /// Present while polls fail.
  private Optional<Runnable> cancelGapTimer = Optional.empty();

  private boolean isLate;
  private boolean isRoundLate;
  private volatile boolean isRateLimited;
  private volatile boolean isSearchBackingOff;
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

  /// Why the latest poll failed or was late.
  Optional<String> failure() {
    return failure;
  }

  void poll() {
    if (isRateLimited) {
      onPollFailed(); // also for the subscriptions that began since
      return;
    }
    try {
      boolean isTimely = pollRecent();
      if (!isSearchBackingOff) {
        searchHistory();
      }
      failure = isTimely && !isSearchBackingOff ? Optional.empty() : failure;
    } catch (IOException e) {
      failure = Optional.of(String.valueOf(e.getMessage()));
      if (e instanceof RpcException error && error.retryAfter().isPresent()) {
        isRateLimited = true;
        var _ = scheduler.schedule(error.retryAfter().get(), () -> isRateLimited = false);
      }
    }
  }

  /// Polls the node's recent statuses, and returns whether every response was timely.
  private boolean pollRecent() throws IOException {
    List<Watch> due;
    synchronized (lock) {
      due = subscriptions.nextToPoll();
      isRoundLate = false;
    }
    Runnable cancelDeadline = scheduler.schedule(MAX_DELAY, this::onRoundLate);
    boolean isTimely = true;
    Optional<IOException> stale = Optional.empty();
    try {
      for (int from = 0; from < due.size(); from += SignatureSubscriptions.MAX_PER_CALL) {
        int to = Math.min(due.size(), from + SignatureSubscriptions.MAX_PER_CALL);
        List<Watch> batch = due.subList(from, to);
        List<Optional<TransactionStatus>> statuses;
        try {
          statuses = fetch(batch, false);
        } catch (StaleResponseException e) {
          stale = Optional.of(e); // the later batches may have statuses too
          continue;
        }
        synchronized (lock) {
          isTimely &= !isLate;
          for (int i = 0; i < batch.size(); i++) {
            batch.get(i).onPolled(statuses.get(i), !isLate);
          }
        }
      }
      if (stale.isPresent()) {
        throw stale.get();
      }
    } catch (IOException e) {
      onPollFailed();
      throw e;
    } finally {
      cancelDeadline.run();
    }
    synchronized (lock) {
      subscriptions.onRoundEnded(!isRoundLate);
      cancelGapTimer.ifPresent(Runnable::run);
      cancelGapTimer = Optional.empty();
    }
    return isTimely;
  }

  private void onPollFailed() {
    synchronized (lock) {
      subscriptions.onPollFailed();
      if (cancelGapTimer.isEmpty()) {
        startGapTimer();
      }
    }
  }

  private void onRoundLate() {
    isRoundLate = true;
    subscriptions.onPollOverdue();
  }

  private void startGapTimer() {
    Runnable onGap =
        () -> {
          if (cancelGapTimer.isPresent()) {
            subscriptions.onLongGap();
            startGapTimer();
          }
        };
    cancelGapTimer = Optional.of(scheduler.schedule(LONG_GAP, onGap));
  }

  private void searchHistory() throws IOException {
    List<Watch> batch;
    synchronized (lock) {
      batch = subscriptions.nextToSearch();
    }
    if (batch.isEmpty()) {
      return;
    }
    List<Optional<TransactionStatus>> statuses;
    try {
      statuses = fetch(batch, true);
    } catch (IOException e) {
      if (!(e instanceof RpcException error && error.code() == HISTORY_NOT_AVAILABLE)) {
        isSearchBackingOff = true;
        var _ = scheduler.schedule(SEARCH_BACKOFF, () -> isSearchBackingOff = false);
        throw e;
      }
      statuses = Collections.nCopies(batch.size(), Optional.empty());
    }
    synchronized (lock) {
      for (int i = 0; i < batch.size(); i++) {
        batch.get(i).onSearched(statuses.get(i));
      }
    }
  }

  private List<Optional<TransactionStatus>> fetch(List<Watch> batch, boolean searchesHistory)
      throws IOException {
    List<Signature> signatures = batch.stream().map(Watch::signature).toList();
    synchronized (lock) {
      isLate = false;
    }
    Runnable cancelDeadline = scheduler.schedule(MAX_DELAY, this::onLate);
    try {
      return source.currentStatuses(signatures, searchesHistory);
    } catch (StaleResponseException e) {
      synchronized (lock) {
        for (int i = 0; i < batch.size(); i++) {
          batch.get(i).onStatus(e.statuses().get(i));
        }
      }
      throw e;
    } finally {
      cancelDeadline.run();
    }
  }

  private void onLate() {
    isLate = true;
    failure = Optional.of("no response within " + MAX_DELAY.toSeconds() + " s");
    subscriptions.onPollOverdue();
    onPollFailed();
  }
}
