package org.vexor.runtime.ledger;

import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.function.LongSupplier;
import org.vexor.runtime.status.ComponentSource;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.status.ComponentStatus.State;
import org.vexor.runtime.supervisor.Supervisor;
import org.vexor.runtime.supervisor.Worker;
import org.vexor.turbine.fec.ShredSink;
import org.vexor.turbine.shred.ShredLayout;
import org.vexor.turbine.store.ChainEntry;
import org.vexor.turbine.store.ShredStore;
import org.vexor.turbine.store.StoreContent;
import org.vexor.turbine.store.StoreOptions;
import org.vexor.turbine.store.StoreRecorder;

/// Keeps the data shreds of a running node on disk, received or rebuilt. Coding shreds are left
/// out: a block needs them no more once its data is whole.
public final class Ledger implements ComponentSource, AutoCloseable {
  /// A ledger without a record of finality may have holes in its last slots.
  private static final int UNCERTAIN_SLOTS = 32;

  private final Path folder;
  private final ShredStore store;
  private final StoreRecorder recorder;
  private final Supervisor standalone =
      new Supervisor(System::nanoTime, System.getLogger(Ledger.class.getName())::log);

  /// Opens a ledger outside a node, and writes on its own thread until it is closed.
  ///
  /// @param maxBytes how much it may take on disk
  /// @throws IOException when the folder cannot be written, or another process writes it
  public Ledger(Path folder, long maxBytes) throws IOException {
    this(folder, maxBytes, System::nanoTime, System::currentTimeMillis);
    standalone.add(worker());
    standalone.start();
  }

  /// Opens a ledger that its [#worker] writes and closes.
  public Ledger(Path folder, long maxBytes, LongSupplier clockNs, LongSupplier unixMs)
      throws IOException {
    this.folder = folder;
    store = ShredStore.open(folder, StoreOptions.ofBytes(maxBytes));
    recorder = new StoreRecorder(store, clockNs, () -> unixMs.getAsLong() * 1_000_000);
  }

  public Worker worker() {
    return Worker.parking(recorder, recorder::await);
  }

  /// Where shreds go that are verified; for any thread, which never waits for the disk.
  public ShredSink sink() {
    return (bytes, offset, length) -> {
      if (ShredLayout.isData(bytes[offset + ShredLayout.VARIANT_OFFSET] & 0xff)) {
        recorder.accept(bytes, offset, length);
      }
    };
  }

  /// Records the next entry of the finalized chain. Thread-safe.
  public void finalized(ChainEntry entry) {
    recorder.finalized(entry);
  }

  /// The slot after which a restarted node continues; negative for an empty ledger.
  public long resumeAfter() {
    NavigableMap<Long, Integer> slots = content().slots();
    return content()
        .finality()
        .last()
        .map(ChainEntry::lastSlot)
        .orElseGet(
            () ->
                slots.isEmpty()
                    ? -1
                    : Math.max(slots.firstKey() - 1, slots.lastKey() - UNCERTAIN_SLOTS));
  }

  /// Whether the disk is falling behind.
  public boolean isCongested() {
    return recorder.isCongested();
  }

  /// What it holds.
  public StoreContent content() {
    return store.content();
  }

  @Override
  public List<ComponentStatus> status() {
    String trouble = recorder.trouble();
    Map<String, Number> figures = new LinkedHashMap<>();
    figures.put("stored", recorder.stored());
    figures.put("dropped", recorder.dropped());
    figures.put("bytes", store.content().bytes());
    String performance =
        "%,d shreds stored, %,d MiB".formatted(recorder.stored(), store.content().bytes() >> 20);
    return List.of(
        trouble.isEmpty()
            ? new ComponentStatus("ledger", State.READY, "in " + folder, performance, "", figures)
            : new ComponentStatus(
                "ledger",
                State.DEGRADED,
                "nothing can be stored: " + trouble,
                performance,
                "make room on the disk of " + folder + ", or see who may write there",
                figures));
  }

  /// Writes what is left.
  @Override
  public void close() {
    standalone.close();
  }
}
