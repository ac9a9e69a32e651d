package org.vexor.masque.dial;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/// Connects to one of several addresses with Happy Eyeballs (RFC 8305 §5). An attempt for the next
/// address starts every 250 ms, or as soon as an attempt fails, until one succeeds. Thread-safe.
///
/// @param <A> the address type
/// @param <T> the result of an attempt
public final class AddressRace<A, T> {
  private static final long ATTEMPT_DELAY_MS = 250;

  private final Queue<A> untriedAddresses;
  private final Function<A, CompletionStage<T>> attempt;
  private final Consumer<T> closeSurplus;
  private final CompletableFuture<T> result = new CompletableFuture<>();
  private int startedCount;
  private int pendingCount;

  private AddressRace(
      List<A> addresses, Function<A, CompletionStage<T>> attempt, Consumer<T> closeSurplus) {
    this.untriedAddresses = new ArrayDeque<>(addresses);
    this.attempt = attempt;
    this.closeSurplus = closeSurplus;
  }

  /// Starts connecting. The returned stage completes with the result of the first successful
  /// attempt, or with the last failure if all attempts fail.
  ///
  /// @param addresses at least one address, in order of preference
  /// @param attempt starts a connection attempt to one address
  /// @param closeSurplus closes the result of each attempt that succeeds after the first
  public static <A, T> CompletionStage<T> run(
      List<A> addresses, Function<A, CompletionStage<T>> attempt, Consumer<T> closeSurplus) {
    var race = new AddressRace<>(addresses, attempt, closeSurplus);
    race.startNextAttempt();
    return race.result;
  }

  /// Reorders addresses so that IPv4 and IPv6 alternate (RFC 8305 §4). An unreachable address
  /// family then delays the other by only one attempt.
  public static <A> List<A> alternating(List<A> addresses, Predicate<A> isIpv4) {
    if (addresses.isEmpty()) {
      return addresses;
    }
    boolean isFirstIpv4 = isIpv4.test(addresses.getFirst());
    List<A> firstFamily =
        addresses.stream().filter(address -> isIpv4.test(address) == isFirstIpv4).toList();
    List<A> otherFamily =
        addresses.stream().filter(address -> isIpv4.test(address) != isFirstIpv4).toList();
    var interleaved = new ArrayList<A>();
    for (int i = 0; i < Math.max(firstFamily.size(), otherFamily.size()); i++) {
      if (i < firstFamily.size()) {
        interleaved.add(firstFamily.get(i));
      }
      if (i < otherFamily.size()) {
        interleaved.add(otherFamily.get(i));
      }
    }
    return interleaved;
  }

  private void startNextAttempt() {
    A address;
    int attemptNumber;
    boolean isLast;
    synchronized (this) {
      address = untriedAddresses.poll();
      if (address == null || result.isDone()) {
        return;
      }
      pendingCount++;
      startedCount++;
      attemptNumber = startedCount;
      isLast = untriedAddresses.isEmpty();
    }
    var _ = attempt.apply(address).whenComplete(this::onAttemptComplete);
    if (!isLast) {
      CompletableFuture.delayedExecutor(ATTEMPT_DELAY_MS, TimeUnit.MILLISECONDS)
          .execute(() -> onAttemptDelayElapsed(attemptNumber));
    }
  }

  /// Starts the next attempt, unless another has already started since attempt number
  /// `attemptNumber`.
  private void onAttemptDelayElapsed(int attemptNumber) {
    boolean isLatestAttempt;
    synchronized (this) {
      isLatestAttempt = startedCount == attemptNumber;
    }
    if (isLatestAttempt) {
      startNextAttempt();
    }
  }

  private void onAttemptComplete(T value, Throwable failure) {
    if (failure == null) {
      if (!result.complete(value)) {
        closeSurplus.accept(value);
      }
      return;
    }
    boolean allFailed;
    synchronized (this) {
      pendingCount--;
      allFailed = pendingCount == 0 && untriedAddresses.isEmpty();
    }
    if (allFailed) {
      boolean isWrapped = failure instanceof CompletionException && failure.getCause() != null;
      boolean _ = result.completeExceptionally(isWrapped ? failure.getCause() : failure);
    } else {
      startNextAttempt();
    }
  }
}
