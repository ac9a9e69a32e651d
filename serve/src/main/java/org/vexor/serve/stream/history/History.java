package org.vexor.serve.stream.history;

import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Executor;
import org.vexor.serve.stream.table.KnownTables;
import org.vexor.turbine.store.ChainEntry;

/// The sources from which the outputs take blocks.
///
/// @param stored empty without a ledger
/// @param hasFinality whether the node can verify finality
/// @param nextTurn runs a task on the stream thread, after pending I/O
public record History(
    LiveBlocks live,
    Optional<StoredBlocks> stored,
    KnownTables tables,
    boolean hasFinality,
    Executor nextTurn) {
  /// Creates the cursors of an output; empty without a ledger.
  public <S> Optional<Replays<S>> replays(ReplayOutput<S> output) {
    return stored.map(blocks -> new Replays<>(live, blocks, tables, output, nextTurn));
  }

  /// The highest known slot; 0 before the first. Thread-safe.
  public long newestSlot() {
    return live.newestSlot() >= 0
        ? live.newestSlot()
        : Math.max(0, stored.map(StoredBlocks::lastSlotAtStart).orElse(0L));
  }

  /// The end of the finalized chain; negative if it is unknown. Thread-safe.
  public long finalizedSlot() {
    return live.finalizedSlot() >= 0
        ? live.finalizedSlot()
        : stored
            .flatMap(blocks -> blocks.ledger().finality().last())
            .map(ChainEntry::lastSlot)
            .orElse(-1L);
  }

  /// The first slot of the stored chain, or without one the first stored slot. Thread-safe.
  public OptionalLong firstSlot() {
    return stored
        .map(StoredBlocks::ledger)
        .map(
            ledger ->
                ledger
                    .finality()
                    .from(0)
                    .map(first -> OptionalLong.of(first.firstSlot()))
                    .orElseGet(() -> ledger.ceilingSlot(0)))
        .orElse(OptionalLong.empty());
  }
}
