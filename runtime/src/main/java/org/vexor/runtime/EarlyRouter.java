package org.vexor.runtime;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import org.vexor.runtime.EarlyTransactions.Gap;
import org.vexor.runtime.EarlyTransactions.Retraction;
import org.vexor.runtime.filter.TransactionFilter;
import org.vexor.runtime.table.LookupTableResolver;
import org.vexor.runtime.table.Resolution;
import org.vexor.runtime.table.TransactionAccounts;
import org.vexor.solana.entry.EntryBatchReader;
import org.vexor.solana.transaction.TransactionView;
import org.vexor.turbine.entries.StreamEvent;

/// Passes the matching transactions of each batch to the [EarlyConsumers], and defers those whose
/// match depends on a lookup table that is being fetched. Not thread-safe.
final class EarlyRouter {
  private static final long TIMEOUT_NS =
      TimeUnit.SECONDS.toNanos(LookupTableResolver.TIMEOUT_SECONDS);

  /// About 20 MB.
  private static final int MAX_DEFERRED = 16_384;

  /// @param batch has the bytes of the one transaction
  private record Deferred(StreamEvent.Batch batch, long deadlineNs) {}

  private final NodeContext node;
  private final TransactionFilter filter;
  private final LookupTableResolver tables;
  private final EarlyConsumers consumers;
  private final EntryBatchReader reader = new EntryBatchReader();
  private final TransactionView deferredView = new TransactionView();
  private final TransactionAccounts accounts = new TransactionAccounts();
  private final ArrayDeque<Deferred> deferred = new ArrayDeque<>();

  EarlyRouter(
      NodeContext node,
      TransactionFilter filter,
      LookupTableResolver tables,
      EarlyConsumers consumers) {
    this.node = node;
    this.filter = filter;
    this.tables = tables;
    this.consumers = consumers;
  }

  void route(StreamEvent.Batch batch) {
    var _ = reader.wrap(batch.bytes(), 0, batch.bytes().length);
    while (reader.nextEntry()) {
      while (reader.nextTransaction()) {
        if (!decide(batch, reader.transaction())) {
          defer(batch, reader.transaction());
        }
      }
    }
  }

  /// Delivers the transaction if it matches, and returns false if that is not known yet.
  private boolean decide(StreamEvent.Batch batch, TransactionView view) {
    // Resolving every transaction fetches the tables before a match needs them.
    Resolution resolution = tables.resolve(view, batch.slot(), /* isFinalized= */ false, accounts);
    boolean isMatch = filter.matches(view, accounts, resolution == Resolution.ABSENT);
    if (resolution == Resolution.PENDING
        && (isMatch ? filter.hasExclusions() : filter.mayMatch(view, accounts))) {
      return false;
    }
    if (isMatch) {
      consumers.deliver(new EarlyTransaction(node, filter, batch, view, accounts));
    }
    return true;
  }

  private void defer(StreamEvent.Batch batch, TransactionView view) {
    if (deferred.size() == MAX_DEFERRED) {
      long slot = deferred.remove().batch().slot();
      consumers.gap(new Gap(slot, slot, "too many transactions wait for their lookup tables"));
    }
    byte[] bytes = Arrays.copyOfRange(view.bytes(), view.offset(), view.offset() + view.length());
    deferred.add(new Deferred(batch.withBytes(bytes), node.environment().nanoTime() + TIMEOUT_NS));
  }

  /// Decides the deferred transactions whose tables have arrived, and reports overdue ones as gaps.
  void retry() {
    long nowNs = node.environment().nanoTime();
    for (int left = deferred.size(); left > 0; left--) {
      Deferred next = deferred.remove();
      StreamEvent.Batch batch = next.batch();
      var _ = deferredView.parse(batch.bytes(), 0, batch.bytes().length);
      if (decide(batch, deferredView)) {
        continue;
      }
      if (nowNs - next.deadlineNs() < 0) {
        deferred.add(next);
      } else {
        long slot = batch.slot();
        consumers.gap(new Gap(slot, slot, LookupTableResolver.timeoutMessage(slot)));
      }
    }
  }

  void retract(Retraction retraction) {
    deferred.removeIf(
        each ->
            each.batch().slot() == retraction.slot()
                && each.batch().firstShred() < retraction.beforeShred());
    consumers.retract(retraction);
  }
}
