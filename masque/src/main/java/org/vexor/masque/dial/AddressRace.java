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

/// Happy Eyeballs (RFC 8305 §5): starts an attempt for the next address every 250 ms, or as soon as
/// one fails, until one succeeds. Thread-safe.
///
/// @param <A> the address type
/// @param <T> the result of an attempt
public final class AddressRace<A, T> {
  private static final long APART_MS = 250;

  private final Queue<A> left;
  private final Function<A, CompletionStage<T>> attempt;
  private final Consumer<T> surplus;
  private final CompletableFuture<T> result = new CompletableFuture<>();
  private int started;
  private int underWay;

  private AddressRace(
      List<A> addresses, Function<A, CompletionStage<T>> attempt, Consumer<T> surplus) {
    this.left = new ArrayDeque<>(addresses);
    this.attempt = attempt;
    this.surplus = surplus;
  }

  /// Starts a race. The stage completes with the first success, or the last failure.
  ///
  /// @param addresses at least one, in order of preference
  /// @param surplus closes the results of later successes
  public static <A, T> CompletionStage<T> run(
      List<A> addresses, Function<A, CompletionStage<T>> attempt, Consumer<T> surplus) {
    var race = new AddressRace<>(addresses, attempt, surplus);
    race.next();
    return race.result;
  }

  /// Interleaves the address families (RFC 8305 §4), so that an unreachable family costs one
  /// attempt.
  public static <A> List<A> alternating(List<A> addresses, Predicate<A> isIpv4) {
    if (addresses.isEmpty()) {
      return addresses;
    }
    boolean first = isIpv4.test(addresses.getFirst());
    List<A> same = addresses.stream().filter(each -> isIpv4.test(each) == first).toList();
    List<A> other = addresses.stream().filter(each -> isIpv4.test(each) != first).toList();
    var turns = new ArrayList<A>();
    for (int i = 0; i < Math.max(same.size(), other.size()); i++) {
      if (i < same.size()) {
        turns.add(same.get(i));
      }
      if (i < other.size()) {
        turns.add(other.get(i));
      }
    }
    return turns;
  }

  private void next() {
    A address;
    int place;
    synchronized (this) {
      address = left.poll();
      if (address == null || result.isDone()) {
        return;
      }
      underWay++;
      started++;
      place = started;
    }
    var _ = attempt.apply(address).whenComplete(this::ended);
    CompletableFuture.delayedExecutor(APART_MS, TimeUnit.MILLISECONDS)
        .execute(() -> nextAfter(place));
  }

  private void nextAfter(int place) {
    boolean due;
    synchronized (this) {
      due = started == place;
    }
    if (due) {
      next();
    }
  }

  private void ended(T reached, Throwable failure) {
    if (failure == null) {
      if (!result.complete(reached)) {
        surplus.accept(reached);
      }
      return;
    }
    boolean last;
    synchronized (this) {
      underWay--;
      last = underWay == 0 && left.isEmpty();
    }
    if (last) {
      boolean wrapped = failure instanceof CompletionException && failure.getCause() != null;
      boolean _ = result.completeExceptionally(wrapped ? failure.getCause() : failure);
    } else {
      next();
    }
  }
}
