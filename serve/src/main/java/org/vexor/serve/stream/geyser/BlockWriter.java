package org.vexor.serve.stream.geyser;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.vexor.proto.SubscribeUpdate;
import org.vexor.proto.SubscribeUpdateBlock;
import org.vexor.proto.SubscribeUpdateBlockMeta;
import org.vexor.runtime.filter.FilterIndex;
import org.vexor.runtime.table.LookupTableResolver;
import org.vexor.runtime.table.Resolution;
import org.vexor.runtime.table.TransactionAccounts;
import org.vexor.serve.stream.grpc.Encoded;
import org.vexor.solana.entry.EntryBatchReader;
import org.vexor.solana.transaction.TransactionView;
import org.vexor.turbine.entries.StreamEvent;

/// Matches a complete block against block filters, and serializes their `block` updates. Filters
/// that select the same contents share one update. Not thread-safe.
final class BlockWriter {
  /// The contents of an update.
  ///
  /// @param transactions the indexes of the included transactions
  private record Selection(BitSet transactions, boolean includesEntries) {}

  private static final byte[] NOT_SELECTED = {};

  private final FilterIndex<Subscriber.Route> index;
  private final LookupTableResolver tables;
  private final UnresolvedTransactions unresolved;
  private final boolean withMeta;
  private final EntryBatchReader reader = new EntryBatchReader();
  private final TransactionAccounts accounts = new TransactionAccounts();
  private final TransactionWriter transactionWriter = new TransactionWriter();

  BlockWriter(
      FilterIndex<Subscriber.Route> index,
      LookupTableResolver tables,
      UnresolvedTransactions unresolved,
      boolean withMeta) {
    this.unresolved = unresolved;
    this.index = index;
    this.tables = tables;
    this.withMeta = withMeta;
  }

  /// Adds an update for each block filter of `recipients` to their outboxes.
  ///
  /// @param shouldResolve whether a filter or an update depends on lookup tables
  /// @return false if nothing was sent, because a lookup table is pending
  boolean send(
      SubscribeUpdateBlockMeta meta,
      List<StreamEvent.Batch> batches,
      List<Subscriber> recipients,
      boolean shouldResolve) {
    var all = new BitSet();
    Map<Subscriber.Route, Selection> selections = new LinkedHashMap<>();
    for (Subscriber subscriber : recipients) {
      for (Subscriber.Route route : subscriber.blockRoutes) {
        Filters.BlockFilter filter = Objects.requireNonNull(route.block);
        boolean takesAll = filter.includesTransactions() && !route.filter.isIndexable();
        if (takesAll) {
          all.set(0, (int) meta.getExecutedTransactionCount());
        }
        selections.put(
            route, new Selection(takesAll ? all : new BitSet(), filter.includesEntries()));
      }
    }
    List<byte[]> transactions = select(meta.getSlot(), batches, selections, all, shouldResolve);
    if (transactions == null) {
      return false;
    }
    // Release the batches first, so that the block does not count twice towards the memory budget.
    recipients.forEach(each -> each.openBlocks.remove(meta.getSlot(), meta.getSlot()));
    // Each update is queued before the next is built, so that the memory budget limits them.
    Map<Selection, List<Subscriber.Route>> routesBySelection = new LinkedHashMap<>();
    selections.forEach(
        (route, selection) ->
            routesBySelection.computeIfAbsent(selection, _ -> new ArrayList<>()).add(route));
    routesBySelection.forEach(
        (selection, routes) -> {
          if (routes.stream().anyMatch(route -> !route.subscriber.outbox.isEnded())) {
            var body = new Encoded.Body(write(meta, batches, transactions, selection));
            routes.forEach(route -> route.subscriber.outbox.add(new Encoded(route.name, body)));
          }
        });
    return true;
  }

  /// Adds the matching transactions to the selections of the filters that list accounts.
  ///
  /// @param all the selection of the other filters that include transactions; empty without any
  /// @return the serialized transactions by index, of which those that no filter selects are empty;
  ///   null if a lookup table is pending
  private @Nullable List<byte[]> select(
      long slot,
      List<StreamEvent.Batch> batches,
      Map<Subscriber.Route, Selection> selections,
      BitSet all,
      boolean shouldResolve) {
    List<byte[]> transactions = new ArrayList<>();
    var selected = (BitSet) all.clone();
    Consumer<Subscriber.Route> testRoute =
        route -> {
          Selection selection = selections.get(route);
          if (selection != null
              && Objects.requireNonNull(route.block).includesTransactions()
              && !selection.transactions().get(transactions.size())
              && route.filter.matches(reader.transaction(), accounts, !accounts.isComplete())) {
            selection.transactions().set(transactions.size());
            selected.set(transactions.size());
          }
        };
    boolean isFinalized =
        selections.keySet().stream().anyMatch(route -> route.subscriber.isFinalizedOnly);
    boolean isPending = false;
    for (StreamEvent.Batch batch : batches) {
      var _ = reader.wrap(batch.bytes(), 0, batch.bytes().length);
      while (reader.nextEntry()) {
        while (reader.nextTransaction()) {
          TransactionView view = reader.transaction();
          if (shouldResolve) {
            // The loop continues after a pending table, to request the other tables too.
            Resolution resolution = tables.resolve(view, slot, isFinalized, accounts);
            isPending |= resolution == Resolution.PENDING;
            if (resolution == Resolution.ABSENT) {
              unresolved.add(BatchPosition.of(batch), transactions.size());
              selections.keySet().forEach(testRoute);
            }
            index.candidates(view, accounts, testRoute);
          }
          int transactionIndex = transactions.size();
          transactions.add(
              selected.get(transactionIndex) && !isPending
                  ? transactionWriter.blockField(transactionIndex, view, accounts, withMeta)
                  : NOT_SELECTED);
        }
      }
    }
    return isPending ? null : transactions;
  }

  private byte[] write(
      SubscribeUpdateBlockMeta meta,
      List<StreamEvent.Batch> batches,
      List<byte[]> transactions,
      Selection selection) {
    var block =
        SubscribeUpdateBlock.newBuilder()
            .setSlot(meta.getSlot())
            .setBankId(meta.getBankId())
            .setBlockhash(meta.getBlockhash())
            .setParentSlot(meta.getParentSlot())
            .setParentBlockhash(meta.getParentBlockhash())
            .setExecutedTransactionCount(meta.getExecutedTransactionCount())
            // protoc appends the field numbers, since `entries_count` collides with `entries`.
            .setEntriesCount12(meta.getEntriesCount());
    if (meta.hasBlockTime()) {
      block.setBlockTime(meta.getBlockTime());
    }
    if (meta.hasBlockHeight()) {
      block.setBlockHeight(meta.getBlockHeight());
    }
    if (selection.includesEntries()) {
      batches.forEach(batch -> Updates.forEachEntry(reader, batch, block::addEntries13));
    }
    // The array has the exact size, since a growing one takes several times the size of the block.
    byte[] fields = block.build().toByteArray();
    int size =
        fields.length
            + selection.transactions().stream().map(i -> transactions.get(i).length).sum();
    byte[] head =
        new ProtoWriter()
            .fields(BlockUpdates.update().build().toByteArray())
            .header(SubscribeUpdate.BLOCK_FIELD_NUMBER, size)
            .toByteArray();
    ByteBuffer out = ByteBuffer.allocate(head.length + size).put(head).put(fields);
    selection.transactions().stream().forEach(i -> out.put(transactions.get(i)));
    return out.array();
  }
}
