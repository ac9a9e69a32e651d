package org.vexor.serve.stream.geyser;

import java.io.ByteArrayOutputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.vexor.runtime.filter.FilterIndex;
import org.vexor.runtime.table.LookupTableResolver;
import org.vexor.runtime.table.Resolution;
import org.vexor.runtime.table.TransactionAccounts;
import org.vexor.serve.stream.grpc.Encoded;
import org.vexor.serve.stream.history.EventDispatcher;
import org.vexor.serve.stream.history.EventHistory;
import org.vexor.solana.entry.EntryBatchReader;
import org.vexor.solana.transaction.TransactionView;
import org.vexor.turbine.entries.StreamEvent;

/// Sends each transaction to the subscribers whose filters match it, and serializes it once for all
/// of them. If a transaction uses an address lookup table that is not known yet, it is deferred for
/// the subscribers whose match or update may depend on that table. If the table does not arrive in
/// time, the calls of those subscribers are ended.
final class TransactionRouter {
  /// Whether updates include the addresses that a transaction loads from lookup tables: never
  /// (`OMITTED`), only if the tables are already known (`IF_KNOWN`), or after waiting for the
  /// tables (`AWAITED`). This does not affect filtering.
  enum LoadedAddresses {
    OMITTED,
    IF_KNOWN,
    AWAITED
  }

  /// Serializes a transaction update without its filter names. `index` is the index of the
  /// transaction in its block.
  interface Format {
    byte[] write(
        BatchPosition position,
        int index,
        TransactionView view,
        TransactionAccounts accounts,
        long receivedNs);
  }

  /// A transaction that is waiting for lookup tables.
  ///
  /// @param index the index of the transaction in its block
  /// @param bytes a copy of the serialized transaction
  /// @param recipients the subscribers for which it was deferred
  @SuppressWarnings("ArrayRecordComponent") // the array is never modified or compared
  private record Deferred(
      long sequence,
      BatchPosition position,
      int index,
      byte[] bytes,
      List<Subscriber> recipients,
      long receivedNs,
      long deadlineTick) {}

  /// How often deferred transactions are retried even if no lookup table has changed: every 500 ms.
  static final int RETRY_TICKS = 500 / EventDispatcher.TICK_MS;

  /// The number of deferred transactions (about 20 MB) at which delivery pauses for the subscribers
  /// that have any.
  private static final int MAX_DEFERRED = 16_384;

  /// An update that names more filters than this is costly to send.
  private static final int MAX_CHEAP_NAMES = 32;

  /// The number of transactions that have been deferred since start-up.
  final AtomicLong deferredCount = new AtomicLong();

  final UnresolvedTransactions unresolved = new UnresolvedTransactions();

  private final FilterIndex<Subscriber.Route> index;
  private final LookupTableResolver tables;
  private final Format format;
  private final LoadedAddresses loadedAddresses;
  private final EntryBatchReader reader = new EntryBatchReader();
  private final TransactionView deferredView = new TransactionView();
  private final TransactionAccounts accounts = new TransactionAccounts();
  private final Consumer<Subscriber.Route> testRoute = this::testRoute;
  private final ArrayDeque<Deferred> deferred = new ArrayDeque<>();
  private final List<Subscriber.Route> unindexedRoutes = new ArrayList<>();
  private final List<Subscriber> matchedSubscribers = new ArrayList<>();

  private final Set<Subscriber> pendingFlush = new LinkedHashSet<>();

  /// Whether a recipient takes only finalized blocks.
  private boolean hasFinalizedRecipient;

  /// The current transaction: the one that is being matched and sent.
  private TransactionView view = deferredView;

  /// The sequence number of the current transaction, which increases each time one is matched.
  private long sequence;

  /// Whether some loaded accounts of the current transaction will stay unknown.
  private boolean isUndecidable;

  /// See [StreamEvent.Batch#receivedNs], for the current transaction.
  private long receivedNs;

  private long ticks;
  private long lastTablesRevision;

  TransactionRouter(
      FilterIndex<Subscriber.Route> index,
      LookupTableResolver tables,
      Format format,
      LoadedAddresses loadedAddresses) {
    this.index = index;
    this.tables = tables;
    this.format = format;
    this.loadedAddresses = loadedAddresses;
  }

  /// Whether the subscriber's filters or updates depend on the addresses in lookup tables.
  boolean needsTables(Subscriber subscriber) {
    return subscriber.hasAccountFilter
        || (loadedAddresses == LoadedAddresses.AWAITED
            && !subscriber.filters.transactions.isEmpty())
        || blocksNeedTables(subscriber);
  }

  /// Whether the subscriber's `block` updates depend on the addresses in lookup tables.
  boolean blocksNeedTables(Subscriber subscriber) {
    for (Filters.BlockFilter filter : subscriber.filters.blocks.values()) {
      if (filter.includesTransactions()
          && (loadedAddresses == LoadedAddresses.AWAITED
              || filter.transactions().dependsOnAccounts())) {
        return true;
      }
    }
    return false;
  }

  /// Whether the number of deferred transactions has reached [#MAX_DEFERRED].
  boolean isFull() {
    return deferred.size() >= MAX_DEFERRED;
  }

  /// Sends or defers each transaction of a batch.
  void route(List<Subscriber> recipients, StreamEvent.Batch batch) {
    var position = BatchPosition.of(batch);
    receivedNs = batch.receivedNs();
    selectRecipients(recipients);
    boolean shouldResolve =
        loadedAddresses == LoadedAddresses.IF_KNOWN
            || recipients.stream().anyMatch(this::needsTables);
    int transactionIndex = batch.firstTransaction();
    var _ = reader.wrap(batch.bytes(), 0, batch.bytes().length);
    while (reader.nextEntry()) {
      while (reader.nextTransaction()) {
        Resolution resolution =
            select(reader.transaction(), position, transactionIndex, shouldResolve);
        matchFilters(recipients, resolution);
        if (resolution == Resolution.PENDING) {
          defer(recipients, position, transactionIndex);
        }
        sendToMatched(position, transactionIndex++);
      }
    }
    recipients.forEach(subscriber -> subscriber.isRecipient = false);
  }

  private void selectRecipients(List<Subscriber> recipients) {
    unindexedRoutes.clear();
    hasFinalizedRecipient = false;
    for (Subscriber subscriber : recipients) {
      subscriber.isRecipient = true;
      unindexedRoutes.addAll(subscriber.unindexed);
      hasFinalizedRecipient |= subscriber.isFinalizedOnly;
    }
  }

  /// Makes `transaction` the current one.
  ///
  /// @param shouldResolve whether to resolve the addresses that it loads from lookup tables
  private Resolution select(
      TransactionView transaction,
      BatchPosition position,
      int transactionIndex,
      boolean shouldResolve) {
    view = transaction;
    sequence++;
    if (!shouldResolve) {
      accounts.reset(view);
      return Resolution.RESOLVED;
    }
    Resolution resolution = tables.resolve(view, position.slot(), hasFinalizedRecipient, accounts);
    if (resolution == Resolution.ABSENT) {
      unresolved.add(position, transactionIndex);
    }
    return resolution;
  }

  /// Records the filters that match the current transaction in each recipient's
  /// [Subscriber#matches].
  private void matchFilters(List<Subscriber> recipients, Resolution resolution) {
    isUndecidable = resolution == Resolution.ABSENT;
    unindexedRoutes.forEach(testRoute);
    index.candidates(view, accounts, testRoute);
    for (int i = 0; isUndecidable && i < recipients.size(); i++) {
      Subscriber subscriber = recipients.get(i);
      for (Subscriber.Group group : subscriber.groups) {
        if (group.filter.mayMatch(view, accounts)) {
          subscriber.matchedGroups.add(group);
        }
      }
      if (subscriber.matches.isEmpty() && !subscriber.matchedGroups.isEmpty()) {
        matchedSubscribers.add(subscriber);
      }
    }
  }

  private void testRoute(Subscriber.Route route) {
    Subscriber subscriber = route.subscriber;
    if (subscriber.isRecipient
        && route.block == null
        && !(isUndecidable && route.filter.mayMatchLoadedAccount())
        && subscriber.filters == route.requestFilters
        && route.lastTestedSequence != sequence) {
      route.lastTestedSequence = sequence;
      if (route.filter.matches(view, accounts, isUndecidable)) {
        if (subscriber.matches.isEmpty()) {
          matchedSubscribers.add(subscriber);
        }
        subscriber.matches.add(route);
      } else if (!accounts.isComplete()
          && !route.filter.mayMatchLoadedAccount()
          && route.filter.mayMatch(view, accounts)) {
        subscriber.undecidedSequence = sequence;
      }
    }
  }

  private void sendToMatched(BatchPosition position, int transactionIndex) {
    if (matchedSubscribers.isEmpty()) {
      return;
    }
    var body =
        new Encoded.Body(format.write(position, transactionIndex, view, accounts, receivedNs));
    for (int i = 0; i < matchedSubscribers.size(); i++) {
      Subscriber subscriber = matchedSubscribers.get(i);
      if (!subscriber.matchedGroups.isEmpty()) {
        sendToGroups(subscriber, body);
      } else if (!subscriber.matches.isEmpty()) {
        subscriber.outbox.add(new Encoded(names(subscriber.matches), body), receivedNs);
      }
      subscriber.matches.clear();
    }
    matchedSubscribers.clear();
  }

  private void sendToGroups(Subscriber subscriber, Encoded.Body body) {
    Subscriber.Group largest = subscriber.matchedGroups.removeFirst();
    boolean isCostly = largest.size > MAX_CHEAP_NAMES;
    var names = new ByteArrayOutputStream();
    names.writeBytes(names(subscriber.matches));
    subscriber.matchedGroups.forEach(group -> names.writeBytes(group.names));
    subscriber.matchedGroups.clear();
    if (isCostly) {
      // Protobuf fields may come in any order, so the long list of names is the shared part.
      byte[] head = new Encoded(names.toByteArray(), body).toByteArray();
      subscriber.outbox.add(new Encoded(head, largest.sharedNames), receivedNs);
      subscriber.outbox.permit().lowerPriority();
    } else {
      names.writeBytes(largest.names);
      subscriber.outbox.add(new Encoded(names.toByteArray(), body), receivedNs);
    }
  }

  static byte[] names(List<Subscriber.Route> routes) {
    if (routes.size() == 1) {
      return routes.getFirst().name;
    }
    var names = new ByteArrayOutputStream();
    routes.forEach(route -> names.writeBytes(route.name));
    return names.toByteArray();
  }

  private void defer(List<Subscriber> recipients, BatchPosition position, int transactionIndex) {
    List<Subscriber> waitingSubscribers = new ArrayList<>();
    Long boxedSequence = sequence;
    for (Subscriber subscriber : recipients) {
      if (!isDecided(subscriber)) {
        subscriber.matches.clear();
        subscriber.defer(position.slot(), boxedSequence);
        waitingSubscribers.add(subscriber);
      }
    }
    if (!waitingSubscribers.isEmpty()) {
      byte[] bytes = Arrays.copyOfRange(view.bytes(), view.offset(), view.offset() + view.length());
      deferred.add(
          new Deferred(
              sequence,
              position,
              transactionIndex,
              bytes,
              waitingSubscribers,
              receivedNs,
              ticks + EventHistory.TABLE_TIMEOUT_TICKS));
      deferredCount.incrementAndGet();
    }
  }

  /// Whether the current transaction can be handled for this subscriber without waiting for lookup
  /// tables. That is so if the unknown addresses can change neither which of the subscriber's
  /// filters match nor the update that it receives.
  private boolean isDecided(Subscriber subscriber) {
    // The filters in groups that an unknown account can satisfy, less those that match already.
    int openFilters = 0;
    for (Subscriber.Group group : subscriber.groups) {
      openFilters += group.filter.mayMatch(view, accounts) ? group.size : 0;
    }
    for (Subscriber.Route route : subscriber.matches) {
      if (route.filter.hasExclusions()) {
        return false;
      }
      openFilters -= route.filter.mayMatchLoadedAccount() ? 1 : 0;
    }
    return openFilters == 0
        && subscriber.undecidedSequence != sequence
        && (loadedAddresses != LoadedAddresses.AWAITED || subscriber.matches.isEmpty());
  }

  /// Sends the deferred transactions whose lookup tables have arrived, and ends the calls that have
  /// waited too long for a table. Call it every [EventDispatcher#TICK_MS] milliseconds.
  void tick() {
    if (++ticks % RETRY_TICKS == 0) {
      lastTablesRevision = -1;
    }
    retryIfTablesChanged();
  }

  void retryIfTablesChanged() {
    long tablesRevision = tables.revision();
    if (tablesRevision != lastTablesRevision) {
      lastTablesRevision = tablesRevision;
      deferred.removeIf(this::retry);
      for (Subscriber subscriber : pendingFlush) {
        subscriber.runHeldActions();
        subscriber.outbox.flush();
      }
      pendingFlush.clear();
    }
  }

  /// Tries to send a deferred transaction, and returns whether it can be removed from the queue.
  private boolean retry(Deferred pending) {
    pending
        .recipients()
        .removeIf(
            subscriber -> !subscriber.isDeferred(pending.position().slot(), pending.sequence()));
    if (pending.recipients().isEmpty()) {
      return true;
    }
    var _ = deferredView.parse(pending.bytes(), 0, pending.bytes().length);
    receivedNs = pending.receivedNs();
    selectRecipients(pending.recipients());
    Resolution resolution = select(deferredView, pending.position(), pending.index(), true);
    if (resolution == Resolution.PENDING) {
      pending.recipients().forEach(each -> each.isRecipient = false);
      boolean isExpired = ticks >= pending.deadlineTick();
      if (isExpired) {
        pending
            .recipients()
            .forEach(
                each -> each.fail(LookupTableResolver.timeoutMessage(pending.position().slot())));
      }
      return isExpired;
    }
    pending
        .recipients()
        .forEach(
            subscriber -> subscriber.removeDeferred(pending.position().slot(), pending.sequence()));
    matchFilters(pending.recipients(), resolution);
    sendToMatched(pending.position(), pending.index());
    for (Subscriber subscriber : pending.recipients()) {
      subscriber.isRecipient = false;
      pendingFlush.add(subscriber);
    }
    return true;
  }

  /// Cancels, for `recipients`, the deferred transactions of `slot` whose batch starts before shred
  /// index `beforeShred`. Also drops the retractable updates that were held back to follow the
  /// slot's transactions.
  void retract(List<Subscriber> recipients, long slot, int beforeShred) {
    for (Deferred pending : deferred) {
      if (pending.position().slot() == slot && pending.position().firstShred() < beforeShred) {
        recipients.forEach(
            subscriber -> subscriber.removeDeferred(pending.position().slot(), pending.sequence()));
      }
    }
    for (Subscriber subscriber : recipients) {
      subscriber.dropHeldActions(slot);
      subscriber.runHeldActions();
    }
  }
}
