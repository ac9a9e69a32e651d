package org.vexor.serve.stream.geyser;

import io.grpc.Status;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.vexor.runtime.filter.FilterIndex;
import org.vexor.runtime.filter.TransactionFilter;
import org.vexor.serve.stream.access.AccessControl;
import org.vexor.serve.stream.access.Disconnect;
import org.vexor.serve.stream.grpc.Encoded;
import org.vexor.serve.stream.grpc.Outbox;

/// The state of one Yellowstone `Subscribe` or `SubscribeDeshred` call. Its requests are parsed and
/// indexed on a gRPC worker thread, and its updates are produced on the stream thread.
///
/// A transaction is deferred while the subscriber needs an address lookup table that is not known
/// yet. Updates that must follow a deferred transaction are held until that transaction has been
/// sent. Transactions are identified by the sequence numbers that the [TransactionRouter] assigns.
class Subscriber {
  /// The cost of a block filter that lists accounts, in transaction filters. It copies the
  /// transactions into an update of its own.
  private static final int BLOCK_FILTER_COST = 8;

  /// Filters that one test decides for a transaction whose loaded accounts stay unknown.
  static final class Group {
    final TransactionFilter filter;
    final int size;

    /// The serialized names of the filters.
    final byte[] names;

    final Encoded.Body sharedNames;

    Group(List<Route> routes) {
      filter = routes.getFirst().filter;
      size = routes.size();
      names = TransactionRouter.names(routes);
      sharedNames = new Encoded.Body(names);
    }
  }

  /// A named transaction or block filter, together with the subscriber and the request that it
  /// belongs to.
  static final class Route {
    final Subscriber subscriber;
    final Filters requestFilters;
    final TransactionFilter filter;

    /// The block filter whose transactions `filter` selects; null for a transaction filter.
    final Filters.@Nullable BlockFilter block;

    /// The filter's name, serialized as the `filters` field of an update.
    final byte[] name;

    /// The sequence number of the last transaction that was tested against this filter. It prevents
    /// a transaction from being tested twice.
    long lastTestedSequence;

    Route(
        Subscriber subscriber,
        Filters requestFilters,
        String name,
        TransactionFilter filter,
        Filters.@Nullable BlockFilter block) {
      this.block = block;
      this.subscriber = subscriber;
      this.requestFilters = requestFilters;
      this.filter = filter;
      this.name = Updates.names(List.of(name));
    }
  }

  /// An action that is held until no transaction of `slot` or an earlier slot is deferred.
  ///
  /// @param isRetractable whether the action is cancelled if the slot's block is retracted, that
  ///   is, reported as dead
  private record HeldAction(long slot, boolean isRetractable, Runnable action) {}

  final Outbox outbox;

  // The next four fields are confined to the worker thread.
  private final AccessControl.Permit permit;
  private final FilterIndex<Route> index;
  private boolean hasRequest;

  /// For each request whose filters are in the index, oldest first, the task that removes them.
  private final ArrayDeque<Runnable> indexRemovals = new ArrayDeque<>();

  // All remaining fields are confined to the stream thread.
  Filters filters = Filters.NONE;

  final AutoReconnect autoReconnect = new AutoReconnect();
  BlockOrder blockOrder = new BlockOrder(-1);

  /// The current transaction filters that cannot be indexed, and so are tested against every
  /// transaction.
  List<Route> unindexed = List.of();

  /// The transaction filters that an unknown account could satisfy, largest group first.
  List<Group> groups = List.of();

  /// The current block filters.
  List<Route> blockRoutes = List.of();

  final OpenBlocks openBlocks;

  /// The complete block whose `block` updates wait for memory or lookup tables, if any.
  WholeBlocks.@Nullable Job awaitedBlock;

  /// Whether a current transaction filter lists an account.
  boolean hasAccountFilter;

  /// Whether the call must end at a gap, because it uses `from_slot` or receives only finalized
  /// blocks.
  boolean isGapless;

  boolean isFinalizedOnly;

  /// Whether delivery is paused because a gap cannot be reported until the deferred transactions
  /// before it have been sent.
  boolean isPaused;

  /// The filters that match the transaction that the [TransactionRouter] is processing.
  final List<Route> matches = new ArrayList<>();

  /// The groups that may match that transaction, if some of its accounts stay unknown.
  final List<Group> matchedGroups = new ArrayList<>();

  /// The sequence number of the last transaction whose unknown accounts could satisfy a filter
  /// outside the groups, such as one with signers.
  long undecidedSequence;

  /// Whether this subscriber is a recipient of the batch that the [TransactionRouter] is
  /// processing.
  boolean isRecipient;

  /// The sequence numbers of this subscriber's deferred transactions, by slot.
  private final NavigableMap<Long, Set<Long>> deferred = new TreeMap<>();

  private final ArrayDeque<HeldAction> heldActions = new ArrayDeque<>();

  Subscriber(Outbox outbox, AccessControl.Permit permit, FilterIndex<Route> index) {
    this.outbox = outbox;
    this.permit = permit;
    this.index = index;
    openBlocks = new OpenBlocks(outbox);
  }

  /// Returns the filters of a request; empty if it is only a ping. As in Yellowstone, the other
  /// fields of a ping are ignored, since client libraries add filters to it. Only a call's first
  /// request may both ping and subscribe. Called on the worker thread.
  final Optional<Filters> filtersOf(boolean isPing, Supplier<Filters> parser) {
    Optional<Filters> parsed =
        isPing && hasRequest
            ? Optional.empty()
            : Optional.of(parser.get()).filter(each -> !isPing || each.filterCount() > 0);
    hasRequest |= parsed.isPresent();
    return parsed;
  }

  /// Adds the filters of a new request to the index. The filters of the previous request stay in
  /// the index until [#removeFromIndex] is called. Called on the worker thread.
  ///
  /// @return the task that switches to the new filters on the stream thread
  final Runnable prepareFilters(Filters newFilters) {
    List<Route> routes = new ArrayList<>();
    newFilters.transactions.forEach(
        (name, filter) -> routes.add(new Route(this, newFilters, name, filter, null)));
    List<Route> newBlockRoutes = new ArrayList<>();
    newFilters.blocks.forEach(
        (name, filter) ->
            newBlockRoutes.add(new Route(this, newFilters, name, filter.transactions(), filter)));
    long blockCost =
        BLOCK_FILTER_COST
            * newBlockRoutes.stream().filter(route -> route.filter.isIndexable()).count();
    List<Group> newGroups =
        TransactionFilter.groupByExclusions(routes, route -> route.filter).stream()
            .map(Group::new)
            .toList();
    indexRemovals.add(
        index.add(
            Stream.concat(routes.stream(), newBlockRoutes.stream()).toList(),
            route -> route.filter,
            cost ->
                permit.updateUsage(
                    newFilters.filterCount(),
                    newFilters.accountCount(),
                    Math.max(0, Math.max(cost, newGroups.size()) + (int) blockCost - 1))));
    List<Route> unindexedRoutes =
        routes.stream().filter(route -> !route.filter.isIndexable()).toList();
    boolean dependsOnAccounts = routes.stream().anyMatch(route -> route.filter.dependsOnAccounts());
    return () -> {
      filters = newFilters;
      unindexed = unindexedRoutes;
      groups = newGroups;
      blockRoutes = newBlockRoutes;
      if (blockRoutes.isEmpty()) {
        openBlocks.clear();
      }
      hasAccountFilter = dependsOnAccounts;
    };
  }

  /// Removes filters from the index, except those of the latest `requestsToKeep` requests. Called
  /// on the worker thread.
  final void removeFromIndex(int requestsToKeep) {
    while (indexRemovals.size() > requestsToKeep) {
      indexRemovals.remove().run();
    }
  }

  /// Adds an update to the outbox, if one of the current filters selects `topic`, which is the kind
  /// of update.
  final void send(Enum<?> topic, Encoded.Body body) {
    byte[] names = filters.names(topic);
    if (names != null) {
      outbox.add(new Encoded(names, body));
    }
  }

  /// Whether the call asked for the protocol's own notice of a parent change. Other calls get
  /// `SLOT_DEAD` instead, which Agave does not send for a parent change.
  final boolean wantsUpdateParent() {
    return filters.names(Filters.Topic.UPDATE_PARENT) != null;
  }

  final void defer(long slot, Long sequence) {
    deferred.computeIfAbsent(slot, _ -> new HashSet<>()).add(sequence);
  }

  final boolean isDeferred(long slot, long sequence) {
    return deferred.getOrDefault(slot, Set.of()).contains(sequence);
  }

  final void removeDeferred(long slot, long sequence) {
    deferred.computeIfPresent(
        slot,
        (_, sequences) -> sequences.remove(sequence) && sequences.isEmpty() ? null : sequences);
  }

  final boolean hasDeferred() {
    return !deferred.isEmpty();
  }

  /// The lowest slot with a deferred transaction; `Long.MAX_VALUE` if there is none.
  final long firstDeferredSlot() {
    return deferred.isEmpty() ? Long.MAX_VALUE : deferred.firstKey();
  }

  /// Runs an action once no transaction of `slot` or an earlier slot is deferred. This is needed
  /// because a client that receives a block's meta or status update assumes that it has all
  /// transactions of the block. Deferred transactions of later slots do not delay the action, since
  /// a block that its leader sent early may wait a long time for its lookup tables.
  final void afterTransactions(long slot, boolean isRetractable, Runnable action) {
    heldActions.add(new HeldAction(slot, isRetractable, action));
    runHeldActions();
  }

  /// Runs the held actions that no longer wait for a deferred transaction.
  final void runHeldActions() {
    long firstDeferredSlot = firstDeferredSlot();
    for (int remaining = heldActions.size(); remaining > 0; remaining--) {
      HeldAction held = heldActions.remove();
      if (held.slot() < firstDeferredSlot) {
        held.action().run();
      } else {
        heldActions.add(held);
      }
    }
  }

  /// Discards the retractable held actions of a slot that has been retracted.
  final void dropHeldActions(long slot) {
    heldActions.removeIf(each -> each.isRetractable() && each.slot() == slot);
  }

  /// Ends the call with `UNAVAILABLE`, because a retry may succeed.
  final void fail(String reason) {
    reset();
    outbox.end(Disconnect.UNAVAILABLE, Status.UNAVAILABLE.withDescription(reason));
  }

  /// Drops the deferred transactions, the held actions and the unsent blocks, and clears
  /// `isPaused`.
  final void reset() {
    isPaused = false;
    deferred.clear();
    heldActions.clear();
    openBlocks.clear();
    awaitedBlock = null;
  }
}
