package org.vexor.runtime;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.apiguardian.api.API;
import org.vexor.runtime.filter.TransactionFilter;
import org.vexor.runtime.health.Problem;
import org.vexor.runtime.status.ComponentStatus;

/// A service that delivers each matching transaction as soon as its shreds have arrived and are
/// verified. **An early transaction has not been executed: it may fail, or be retracted.**
/// Transactions come in the order of their arrival, which can differ from that in their block.
///
/// All consumers run on this service's thread, so they cannot delay the reception of shreds, except
/// under [VexorNode#startEmbedded]. While a consumer blocks, about two seconds of mainnet's shreds
/// are queued, and are then delivered late. The blocks that do not fit are reported as a [Gap], and
/// so is the slot of a transaction whose consumer has thrown a `RuntimeException`. Delivery then
/// continues.
///
/// Delivery begins with the first block that arrives after the start. A filter with conditions on
/// accounts waits for a transaction's lookup tables for up to a minute, and then reports a gap. If
/// the RPC node lacks a table, or there is no RPC node, the transaction matches unless its other
/// accounts rule that out.
@API(status = API.Status.STABLE)
public final class EarlyTransactions implements Service {
  /// The slot's transactions that were delivered so far, and whose [EarlyTransaction#firstShred] is
  /// below `beforeShred`, may not be in the chain. They can be delivered again, in any slot.
  ///
  /// @param beforeShred `Integer.MAX_VALUE` unless the leader has only changed the block's parent
  public record Retraction(long slot, int beforeShred, String reason) {}

  /// Transactions of the slots from `firstSlot` to `lastSlot`, inclusive, may have been missed.
  public record Gap(long firstSlot, long lastSlot, String reason) {}

  private final TransactionFilter filter;
  private final Consumer<EarlyTransaction> transactions;
  private final Consumer<Retraction> retractions;
  private final Consumer<Gap> gaps;
  private volatile Optional<EarlyStream> stream = Optional.empty();

  /// @param transactions receives each matching transaction, which is valid until it returns
  /// @param retractions receives every retraction, also of slots without a matching transaction
  public EarlyTransactions(
      TransactionFilter filter,
      Consumer<EarlyTransaction> transactions,
      Consumer<Retraction> retractions,
      Consumer<Gap> gaps) {
    this.filter = filter;
    this.transactions = transactions;
    this.retractions = retractions;
    this.gaps = gaps;
  }

  @Override
  public void prepare(NodeContext node) {
    stream =
        Optional.of(
            new EarlyStream(
                node, filter, new EarlyConsumers(node, transactions, retractions, gaps)));
  }

  @Override
  public List<ComponentStatus> status() {
    return stream.map(EarlyStream::status).orElse(List.of());
  }

  @Override
  public Optional<String> notReadyReason() {
    return stream.flatMap(EarlyStream::tableProblem).map(Problem::reason);
  }

  @Override
  public void close() {
    stream.ifPresent(EarlyStream::close);
  }
}
