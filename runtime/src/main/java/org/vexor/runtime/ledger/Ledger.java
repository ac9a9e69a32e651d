package org.vexor.runtime.ledger;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.LongSupplier;
import org.vexor.base.DurableFile;
import org.vexor.base.Metrics;
import org.vexor.runtime.health.JobHealth;
import org.vexor.runtime.health.Problem;
import org.vexor.runtime.status.ComponentSource;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.status.Row;
import org.vexor.runtime.supervisor.Worker;
import org.vexor.solana.Hash;
import org.vexor.turbine.fec.ShredSink;
import org.vexor.turbine.repair.LedgerRepair;
import org.vexor.turbine.repair.RepairQueues;
import org.vexor.turbine.shred.ShredLayout;
import org.vexor.turbine.store.ChainEntry;
import org.vexor.turbine.store.ShredStore;
import org.vexor.turbine.store.StoreContent;
import org.vexor.turbine.store.StoreOptions;
import org.vexor.turbine.store.StoreRecorder;
import org.vexor.turbine.tvu.ChainProgress;

/// Stores a running node's data shreds, received or recovered, and its finalized chain. Coding
/// shreds are not stored.
public final class Ledger implements ComponentSource {
  /// The number of slots fetched again at the end of a ledger that has no finality record, since
  /// they may have holes.
  private static final int UNCERTAIN_SLOTS = 32;

  private static final System.Logger LOG = System.getLogger(Ledger.class.getName());
  private static final long MIN_BYTES = 1 << 20;
  private static final int WARNING_INTERVAL_SECONDS = 60;

  private final Path directory;
  private final FileStore disk;
  private final long maxBytes;
  final ShredStore store;
  private final JobHealth health;
  private final StoreRecorder recorder;
  private final LongSupplier clockNs;
  private final long storedSlotAtStart;
  final long highestSlotAtStart;
  private volatile Optional<LedgerRepair> repair = Optional.empty();

  private long reportedDrops;
  private long reportedPurges;
  private long reportedLosses;
  private int secondsUntilNextWarning;
  private volatile String warning = "";

  /// The size limit in effect, which is below `maxBytes` if the disk is too small.
  private volatile long limitBytes;

  private long sampledStored;
  private long sampledDrops;
  private long sampledBlocks;

  /// Opens a ledger that its [#worker] writes and closes.
  ///
  /// @param shredVersion of the cluster; a ledger of another one is set aside
  /// @param genesisHash of the cluster, if it is known; a ledger with another one is set aside
  public Ledger(
      Path directory,
      long maxBytes,
      OptionalInt shredVersion,
      Optional<Hash> genesisHash,
      LongSupplier clockNs,
      LongSupplier unixMs)
      throws IOException {
    this.directory = directory;
    this.maxBytes = maxBytes;
    disk = Files.getFileStore(DurableFile.createDirectories(directory));
    limitBytes = limitToDisk(0) < maxBytes ? limitToDisk(ShredStore.sizeOf(directory)) : maxBytes;
    if (limitBytes < maxBytes) {
      LOG.log(
          Level.WARNING,
          "the disk of %s is too small for --ledger-size (%,d MiB): limiting the ledger to %,d MiB"
              .formatted(directory, maxBytes >> 20, limitBytes >> 20));
    }
    store = ShredStore.open(directory, StoreOptions.ofBytes(limitBytes), shredVersion, genesisHash);
    try {
      for (String fault : store.rebuildFinality(block -> LedgerRepair.parentOf(content(), block))) {
        LOG.log(
            Level.WARNING, fault + "; rebuilt from the stored blocks, as far as they are intact");
      }
    } catch (IOException | UncheckedIOException e) {
      store.close();
      throw new IOException("cannot rebuild the finalized chain: " + e.getMessage(), e);
    }
    try {
      highestSlotAtStart = content().highestSlot().orElse(-1);
      storedSlotAtStart = lastStoredSlot();
    } catch (IOException e) {
      store.close();
      throw e;
    }
    this.clockNs = clockNs;
    health = new JobHealth("no block stored", clockNs);
    health.succeeded(); // opening the store has written to the disk
    recorder = new StoreRecorder(store, clockNs, () -> unixMs.getAsLong() * 1_000_000);
  }

  /// Limits the ledger to 90 % of the disk space available to it.
  private long limitToDisk(long usedBytes) throws IOException {
    long available = (disk.getUsableSpace() + usedBytes) / 10 * 9;
    return disk.getTotalSpace() == 0
        ? maxBytes
        : Math.min(maxBytes, Math.max(available, MIN_BYTES));
  }

  /// Raises the limit when disk space has been freed. It is never lowered: on a full disk, the
  /// store purges only as much as it needs.
  private void raiseLimit(List<String> warnings) {
    try {
      long limit = limitBytes < maxBytes ? limitToDisk(content().bytes()) : limitBytes;
      if (limit > limitBytes) {
        store.setOptions(StoreOptions.ofBytes(limit));
        limitBytes = limit;
      }
    } catch (IOException e) {
      warnings.add("cannot determine the free disk space: " + e.getMessage());
    }
  }

  /// Records whether storing has worked since the last call: shreds were written without a loss, or
  /// there were none to write. Call it once a second, on the thread of [#check].
  ///
  /// @param completedBlocks the number of blocks that the node has received
  public void sampleHealth(long completedBlocks) {
    long stored = recorder.stored() + recorder.ignored();
    long drops = recorder.dropped();
    boolean keepsUp = stored > sampledStored || completedBlocks == sampledBlocks;
    if (keepsUp && drops == sampledDrops && failure().isEmpty()) {
      health.succeeded();
      sampledBlocks = completedBlocks;
    } else if (drops != sampledDrops) {
      health.failed();
    }
    sampledStored = stored;
    sampledDrops = drops;
  }

  /// Why the ledger of a node does not store blocks; empty if it does.
  public Optional<Problem> problem() {
    return health.problem(() -> new Problem(failure().orElse("the disk is too slow"), advice()));
  }

  private String advice() {
    return "check the free space, speed and permissions of " + directory;
  }

  /// Logs new write failures, drops and early purges, at most once a minute, and follows the free
  /// disk space. Call once a second.
  public void check() {
    var warnings = new ArrayList<String>();
    raiseLimit(warnings);
    long dropped = recorder.dropped();
    long purged = store.purgedForSpace();
    String failure = recorder.trouble();
    if (secondsUntilNextWarning-- > 0) {
      return;
    }
    long lost = repair.map(LedgerRepair::lost).orElse(0L);
    if (!failure.isEmpty()) {
      warnings.add("cannot write: " + failure);
    }
    content().takeReadFailure().ifPresent(reason -> warnings.add("cannot read: " + reason));
    if (lost > reportedLosses) {
      warnings.add("%,d damaged blocks could not be repaired".formatted(lost - reportedLosses));
    }
    if (dropped > reportedDrops) {
      warnings.add(
          "dropped %,d shreds because the disk was too slow or failed"
              .formatted(dropped - reportedDrops));
    }
    if (purged > reportedPurges) {
      warnings.add("the disk is full, so the oldest slots are purged early");
    }
    warning = String.join("; ", warnings);
    reportedDrops = dropped;
    reportedPurges = purged;
    reportedLosses = lost;
    secondsUntilNextWarning = warning.isEmpty() ? 0 : WARNING_INTERVAL_SECONDS;
    if (!warning.isEmpty()) {
      LOG.log(Level.WARNING, "ledger " + directory + ": " + warning);
    }
  }

  /// Why writes currently fail; empty if they succeed.
  public Optional<String> failure() {
    return Optional.of(recorder.trouble())
        .filter(reason -> !reason.isEmpty())
        .map(reason -> "cannot write the ledger: " + reason);
  }

  public Worker worker() {
    return Worker.parking(recorder, recorder::await);
  }

  /// Creates the worker that checks possibly damaged blocks, and fetches them again.
  ///
  /// @param repairQueues empty if the node does not repair
  public Worker repairWorker(Optional<RepairQueues> repairQueues) {
    var agent = new LedgerRepair(content(), recorder, recorder::keepsUp, repairQueues, clockNs);
    repair = Optional.of(agent);
    return Worker.parking(agent, agent::await);
  }

  /// Supplies the chain's missing blocks that an earlier run stored before they were finalized, so
  /// that they do not become a gap if no peer serves them. Thread-safe.
  public void supplyMissingBlocks(ChainProgress progress) {
    repair.ifPresent(
        agent ->
            agent.supplyIfStored(
                progress.holes().stream()
                    .map(ChainProgress.Hole::last)
                    .filter(block -> block.slot() <= highestSlotAtStart)
                    .toList()));
  }

  /// The sink for verified shreds. It is thread-safe and never waits for the disk.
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
    long finalized = lastFinalizedSlot();
    return finalized >= 0 ? finalized : storedSlotAtStart;
  }

  /// The slot after which a restarted node continues while it has no validator set.
  public long resumeUnverifiedAfter() {
    return Math.max(storedSlotAtStart, lastFinalizedSlot());
  }

  private long lastFinalizedSlot() {
    return content().finality().last().map(ChainEntry::lastSlot).orElse(-1L);
  }

  /// The slot up to which earlier runs have stored the chain, verified or not; negative if none.
  private long lastStoredSlot() throws IOException {
    long finalized = lastFinalizedSlot();
    if (highestSlotAtStart < 0) {
      return finalized;
    }
    long recorded = Math.max(store.unverifiedSlot(), finalized);
    return recorded >= 0
        ? recorded
        : Math.max(content().lowestSlotFrom(0).orElse(0) - 1, highestSlotAtStart - UNCERTAIN_SLOTS);
  }

  /// Moves the data of earlier runs aside; see [StoreRecorder#moveAside]. Thread-safe.
  public void moveAside(String reason) {
    recorder.moveAside(reason);
  }

  /// Records the slot up to which the chain is stored, according to the leaders' unverified claims.
  /// Thread-safe.
  public void unverified(long slot) {
    recorder.unverified(slot);
  }

  /// Declares that the shreds of this run are unverified. Call it before storing any.
  public void markUnverified() {
    store.markUnverified();
  }

  /// Whether the disk is falling behind.
  public boolean isCongested() {
    return recorder.isCongested();
  }

  /// The reader of the stored data.
  public StoreContent content() {
    return store.content();
  }

  @Override
  public List<ComponentStatus> status() {
    // Outside a node, nothing samples the health.
    String failure =
        repair
            .flatMap(_ -> problem())
            .map(Problem::reason)
            .or(this::failure)
            .orElse(
                warning.isEmpty() && recorder.hasUnwrittenBlocks()
                    ? "blocks that could not be written are being fetched again"
                    : warning);
    var metrics = new Metrics();
    metrics.counter("stored", "Shreds stored", recorder.stored());
    metrics.counter("dropped", "Shreds that could not be stored", recorder.dropped());
    metrics.counter(
        "already_finalized",
        "Shreds ignored because their slot was already finalized",
        recorder.ignored());
    metrics.gauge("bytes", "Size on disk", store.content().bytes());
    metrics.gauge(
        "limit_bytes",
        "Size limit in effect: --ledger-size, or less if the disk is too small",
        limitBytes);
    metrics.counter(
        "segments_purged_early",
        "Segments purged because the disk was full",
        store.purgedForSpace());
    metrics.counter(
        "blocks_repaired",
        "Damaged or unwritten blocks that were fetched again",
        repair.map(LedgerRepair::repaired).orElse(0L));
    metrics.counter(
        "blocks_lost",
        "Damaged or unwritten blocks that could not be fetched again",
        repair.map(LedgerRepair::lost).orElse(0L));
    String performance =
        "%,d shreds stored, %,d MiB".formatted(recorder.stored(), store.content().bytes() >> 20);
    return Row.named("ledger")
        .reason("in " + directory)
        .reason(
            limitBytes < maxBytes
                ? ", limited by the disk to %,d MiB".formatted(limitBytes >> 20)
                : "")
        .measured(performance, metrics)
        .problem(Optional.of(new Problem(failure, advice())).filter(_ -> !failure.isEmpty()))
        .toList();
  }
}
