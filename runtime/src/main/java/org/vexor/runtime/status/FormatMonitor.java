package org.vexor.runtime.status;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.LongSupplier;
import org.vexor.base.Metrics;
import org.vexor.runtime.health.Problem;
import org.vexor.solana.entry.BlockComponent;
import org.vexor.solana.entry.EntryRefusal;
import org.vexor.turbine.block.BlockListener;
import org.vexor.turbine.block.BlockSummary;
import org.vexor.turbine.block.PohResult;

/// Counts and reports shreds and blocks in formats that this release does not know, which is the
/// first sign of a protocol change. One thread passes blocks and one calls [#tick]; the status is
/// thread-safe.
public final class FormatMonitor implements BlockListener, ComponentSource {
  private static final String ADVICE =
      "if this recurs, the cluster uses a newer format: upgrade Vexor";
  private static final String EQUIVOCATION_ADVICE =
      "its leader probably signed two blocks (equivocation); no action is needed unless this"
          + " affects most leaders";

  /// The interval between warnings, and how long the row stays degraded.
  private static final int WARNING_INTERVAL_SECONDS = 60;

  /// Anyone can send a packet of an unknown variant, so fewer packets than one FEC set are not
  /// reported.
  private static final int MIN_UNKNOWN_SHREDS = 64;

  private enum Fault {
    UNKNOWN_MARKERS("a block marker of an unknown kind or version"),
    UNREADABLE_BATCHES("an entry batch that cannot be parsed"),
    INVALID_POH("entries whose hashes do not verify"),
    BROKEN_ROOT_CHAINS("FEC sets whose Merkle roots are not chained");

    private final String description;

    Fault(String description) {
      this.description = description;
    }

    String advice() {
      return this == BROKEN_ROOT_CHAINS ? EQUIVOCATION_ADVICE : ADVICE;
    }
  }

  private record Finding(long slot, Fault fault) {
    String describe() {
      return "the block of slot " + slot + " has " + fault.description;
    }
  }

  private final LongSupplier unknownShreds;
  private final NodeLog log;
  private final AtomicLongArray blocks = new AtomicLongArray(Fault.values().length);
  private volatile Optional<Finding> latest = Optional.empty();
  private volatile Optional<Finding> problem = Optional.empty();
  private Optional<Finding> reported = Optional.empty();
  private long reportedShreds;
  private int secondsUntilNextWarning;

  /// @param unknownShreds the number of packets dropped for an unknown shred variant
  public FormatMonitor(LongSupplier unknownShreds, NodeLog log) {
    this.unknownShreds = unknownShreds;
    this.log = log;
  }

  @Override
  public void finished(BlockSummary block) {
    if (!block.chained()) {
      // A mix of two blocks also fails PoH verification or parsing, whatever their format.
      count(block, Fault.BROKEN_ROOT_CHAINS, true);
      return;
    }
    boolean hasUnknownMarker = false;
    boolean hasUnreadableBatch = false;
    for (BlockComponent component : block.content().components()) {
      if (component instanceof BlockComponent.Refused(EntryRefusal reason)) {
        boolean isMarker =
            reason == EntryRefusal.MARKER_VERSION || reason == EntryRefusal.MARKER_PAYLOAD;
        hasUnknownMarker |= isMarker;
        hasUnreadableBatch |= !isMarker;
      }
      hasUnknownMarker |= component instanceof BlockComponent.Unknown;
    }
    count(block, Fault.INVALID_POH, block.content().poh() == PohResult.INVALID);
    count(block, Fault.UNKNOWN_MARKERS, hasUnknownMarker);
    count(block, Fault.UNREADABLE_BATCHES, hasUnreadableBatch);
  }

  private void count(BlockSummary block, Fault fault, boolean isPresent) {
    if (isPresent) {
      blocks.incrementAndGet(fault.ordinal());
      latest = Optional.of(new Finding(block.slot(), fault));
    }
  }

  @Override
  public void abandoned(BlockSummary partial, AbandonReason reason) {}

  /// Logs the latest finding, at most once a minute. Call once a second.
  public void tick() {
    if (secondsUntilNextWarning > 0 && --secondsUntilNextWarning > 0) {
      return;
    }
    Optional<Finding> finding = latest;
    long shreds = unknownShreds.getAsLong();
    problem = finding.filter(_ -> !finding.equals(reported));
    reported = finding;
    String warning = problem.map(each -> each.describe() + "; " + each.fault().advice()).orElse("");
    if (warning.isEmpty() && shreds - reportedShreds >= MIN_UNKNOWN_SHREDS) {
      // These packets are unauthenticated, so they do not degrade the node's status.
      warning =
          "dropped %,d packets with an unknown shred variant; %s"
              .formatted(shreds - reportedShreds, ADVICE);
    }
    reportedShreds = shreds;
    if (!warning.isEmpty()) {
      log.warn(warning);
      secondsUntilNextWarning = WARNING_INTERVAL_SECONDS;
    }
  }

  /// Returns one row once a faulty block has been seen, and none before.
  @Override
  public List<ComponentStatus> status() {
    if (latest.isEmpty()) {
      return List.of();
    }
    var metrics = new Metrics();
    metrics.counter(
        "unknown_markers",
        "Blocks with a marker of an unknown kind or version",
        count(Fault.UNKNOWN_MARKERS));
    metrics.counter(
        "unreadable_batches",
        "Blocks with an entry batch that cannot be parsed",
        count(Fault.UNREADABLE_BATCHES));
    metrics.counter(
        "invalid_poh", "Blocks whose entry hashes do not verify", count(Fault.INVALID_POH));
    metrics.counter(
        "broken_root_chains",
        "Blocks whose Merkle roots are not chained",
        count(Fault.BROKEN_ROOT_CHAINS));

    return Row.named("formats")
        .reason("no invalid or unknown block in the last minute")
        .measured("", metrics)
        .problem(problem.map(each -> new Problem(each.describe(), each.fault().advice())))
        .toList();
  }

  private long count(Fault fault) {
    return blocks.get(fault.ordinal());
  }
}
