package org.vexor.serve.stream.geyser;

import io.grpc.Status;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.vexor.serve.stream.access.AccessControl;
import org.vexor.serve.stream.access.Disconnect;
import org.vexor.serve.stream.filter.FilterIndex;
import org.vexor.serve.stream.filter.TransactionFilter;
import org.vexor.serve.stream.grpc.Encoded;
import org.vexor.serve.stream.grpc.Outbox;

/// One call of `Subscribe` or `SubscribeDeshred`.
class Subscriber {
  /// A named transaction filter of one request.
  static final class Route {
    final Subscriber subscriber;
    final Filters request;
    final TransactionFilter filter;
    final byte[] name;

    /// The sequence number of the last transaction that was tried.
    long tried;

    Route(Subscriber subscriber, Filters request, String name, TransactionFilter filter) {
      this.subscriber = subscriber;
      this.request = request;
      this.filter = filter;
      this.name = Updates.names(List.of(name));
    }
  }

  /// An action that waits for the deferred transactions up to a slot.
  ///
  /// @param isRetractable whether a retraction of the slot cancels it
  private record Held(long slot, boolean isRetractable, Runnable action) {}

  final Outbox outbox;

  // Confined to the worker thread.
  private final AccessControl.Permit permit;
  private final FilterIndex<Route> index;
  private final ArrayDeque<Runnable> removals = new ArrayDeque<>();

  // Confined to the stream thread.
  Filters filters = Filters.NONE;
  List<Route> unindexed = List.of();

  /// The number of filters that name accounts.
  long accountFilters;

  /// The newest slot when live delivery began. Earlier gaps do not end the call.
  long joinedSlot;

  /// Whether the call promises a stream without gaps.
  boolean isGapless;

  boolean isFinalizedOnly;

  /// Whether a gap waits for the deferred transactions.
  boolean isPaused;

  /// Scratch space of the [TransactionRouter].
  final List<Route> matches = new ArrayList<>();

  boolean isAddressed;

  /// The sequence numbers of its transactions that wait for lookup tables, by slot.
  private final NavigableMap<Long, Set<Long>> deferred = new TreeMap<>();

  private final ArrayDeque<Held> held = new ArrayDeque<>();

  Subscriber(Outbox outbox, AccessControl.Permit permit, FilterIndex<Route> index) {
    this.outbox = outbox;
    this.permit = permit;
    this.index = index;
  }

  /// Indexes new filters beside the current ones, on the worker thread.
  ///
  /// @return the task that switches to them
  final Runnable prepare(Filters next) {
    permit.resize(next.count(), next.accounts());
    List<Route> routes = new ArrayList<>();
    next.transactions.forEach((name, filter) -> routes.add(new Route(this, next, name, filter)));
    removals.add(index.add(routes, route -> route.filter));
    List<Route> others = routes.stream().filter(route -> !route.filter.isIndexed()).toList();
    long withAccounts = routes.stream().filter(route -> route.filter.accounts() > 0).count();
    return () -> {
      filters = next;
      unindexed = others;
      accountFilters = withAccounts;
    };
  }

  /// Removes all but the last `keep` requests from the index, on the worker thread.
  final void unindex(int keep) {
    while (removals.size() > keep) {
      removals.remove().run();
    }
  }

  /// Adds an update to the outbox, if a filter selects its topic.
  final void send(Enum<?> topic, Encoded.Body body) {
    byte[] names = filters.names(topic);
    if (names != null) {
      outbox.add(new Encoded(names, body));
    }
  }

  final void defer(long slot, Long sequence) {
    deferred.computeIfAbsent(slot, _ -> new HashSet<>()).add(sequence);
  }

  final boolean isDeferred(long slot, long sequence) {
    return deferred.getOrDefault(slot, Set.of()).contains(sequence);
  }

  final void undefer(long slot, long sequence) {
    deferred.computeIfPresent(slot, (_, all) -> all.remove(sequence) && all.isEmpty() ? null : all);
  }

  final boolean hasDeferred() {
    return !deferred.isEmpty();
  }

  /// Runs an action once no transaction up to a slot is deferred. Clients take a block's meta and
  /// statuses to mean that they have all of it. Later slots do not delay it, since a block that a
  /// leader sent early may wait for long.
  final void afterTransactions(long slot, boolean isRetractable, Runnable action) {
    held.add(new Held(slot, isRetractable, action));
    release();
  }

  final void release() {
    long blocked = deferred.isEmpty() ? Long.MAX_VALUE : deferred.firstKey();
    for (int left = held.size(); left > 0; left--) {
      Held next = held.remove();
      if (next.slot() < blocked) {
        next.action().run();
      } else {
        held.add(next);
      }
    }
  }

  final void dropHeld(long slot) {
    held.removeIf(each -> each.isRetractable() && each.slot() == slot);
  }

  /// Ends the call with a status that clients retry.
  final void fail(String reason) {
    reset();
    outbox.end(Disconnect.UNAVAILABLE, Status.UNAVAILABLE.withDescription(reason));
  }

  /// Drops the deferred transactions and the updates that wait for them.
  final void reset() {
    isPaused = false;
    deferred.clear();
    held.clear();
  }
}
