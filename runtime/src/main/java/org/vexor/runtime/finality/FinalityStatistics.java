package org.vexor.runtime.finality;

import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.vexor.base.EnumCounters;
import org.vexor.runtime.finality.FinalBlock.Evidence;
import org.vexor.runtime.health.JobHealth;
import org.vexor.turbine.store.ChainEntry;
import org.vexor.turbine.tvu.ChainProgress;

/// Statistics of the finalized chain. One writer; the accessors are thread-safe.
public final class FinalityStatistics implements ChainListener {
  private static final int MAX_UNCERTIFIED_BLOCKS = 64;
  private static final int LATENCY_SAMPLES = 64;

  private final EnumCounters<Evidence> blocks = new EnumCounters<>(Evidence.class);
  private final LongAdder refused = new LongAdder();
  private final long[] latenciesNs = new long[LATENCY_SAMPLES];
  private long samples;
  private volatile Optional<FinalBlock> last = Optional.empty();
  private volatile Optional<FinalBlock> lastVerified = Optional.empty();
  private volatile long newestSlot = -1;

  /// The number of blocks of Tower, which cannot be finalized. Unlike the other fields, it is
  /// written by the TVU's thread.
  final LongAdder towerBlocks = new LongAdder();

  /// Succeeds with each verified block that is delivered close to the cluster's head.
  final JobHealth health;

  private volatile LongSupplier head = () -> -1;
  private boolean hasDelivered;
  private volatile boolean hasUnreadableBlock;
  private final AtomicLong blocksSinceCertificate = new AtomicLong();
  private volatile long refusalsAtCertificate;
  private volatile long uncertifiedSinceNs;
  private final LongAdder dropped = new LongAdder();
  private final LongAdder gaps = new LongAdder();
  private final LongAdder gapSlots = new LongAdder();
  private final LongSupplier clockNs;
  private volatile ChainProgress progress = ChainProgress.UNKNOWN;
  private volatile Optional<ChainEntry.Gap> lastGap = Optional.empty();
  private volatile long lastGapNs;
  private volatile long advancedNs;

  FinalityStatistics(LongSupplier clockNs) {
    this.clockNs = clockNs;
    health = new JobHealth("no current block finalized", clockNs);
  }

  void complete(long slot) {
    if (newestSlot < 0) {
      advancedNs = clockNs.getAsLong();
    }
    newestSlot = Math.max(newestSlot, slot);
    if (slot > progress.finalizedSlot()) {
      uncertified();
    }
  }

  /// Counts a block of Alpenglow whose ID or parent cannot be read.
  void unreadable() {
    hasUnreadableBlock = true;
    uncertified();
  }

  private void uncertified() {
    if (blocksSinceCertificate.get() == 0) {
      uncertifiedSinceNs = clockNs.getAsLong();
    }
    blocksSinceCertificate.incrementAndGet();
  }

  /// Whether an unreadable block has arrived after the newest verified certificate.
  boolean hasUnreadableBlock() {
    return hasUnreadableBlock;
  }

  /// Sets a thread-safe source of the cluster's slot, by which a finalized block counts as current.
  public void compareWith(LongSupplier clusterSlot) {
    head = clusterSlot;
  }

  /// Slots between `headSlot`, or the newest certificate if that is higher, and the last finalized
  /// block delivered.
  long lagSlots(long headSlot) {
    ChainProgress current = progress;
    long verified = lastVerified.map(block -> block.block().slot()).orElse(-1L);
    long delivered =
        current.finalizedSlot() < 0 ? verified : Math.max(verified, current.nextSlot() - 1);
    return delivered < 0 ? 0 : Math.max(0, Math.max(headSlot, current.finalizedSlot()) - delivered);
  }

  @Override
  public void unverified(FinalBlock block) {
    advancedNs = clockNs.getAsLong();
    last = Optional.of(block);
  }

  @Override
  public void gap(ChainEntry.Gap gap) {
    gaps.increment();
    gapSlots.add(gap.lastSlot() - gap.firstSlot() + 1);
    lastGapNs = clockNs.getAsLong();
    lastGap = Optional.of(gap);
  }

  void dropped() {
    dropped.increment();
  }

  void progress(ChainProgress current) {
    if (current.finalizedSlot() != progress.finalizedSlot()) {
      blocksSinceCertificate.set(0);
      refusalsAtCertificate = refusals();
      hasUnreadableBlock = false;
    }
    progress = current;
    if (hasDelivered && lagSlots(head.getAsLong()) <= JobHealth.MAX_LAG_SLOTS) {
      health.succeeded();
    }
    hasDelivered = false;
  }

  /// Whether blocks have kept arriving for a long time without a certificate that could be
  /// verified.
  boolean lacksCertificates() {
    return blocksSinceCertificate.get() >= MAX_UNCERTIFIED_BLOCKS
        && clockNs.getAsLong() - uncertifiedSinceNs >= 2 * JobHealth.TIMEOUT.toNanos();
  }

  /// The number of certificates that failed verification after the newest verified one.
  long refusalsSinceCertificate() {
    return refusals() - refusalsAtCertificate;
  }

  /// The chain's position and its missing blocks.
  public ChainProgress progress() {
    return progress;
  }

  /// The number of gaps reported.
  public long gaps() {
    return gaps.sum();
  }

  /// The total number of slots in all gaps.
  public long gapSlots() {
    return gapSlots.sum();
  }

  /// The number of blocks and certificates dropped because the tracker's queue was full.
  public long drops() {
    return dropped.sum();
  }

  /// The last gap, if it is no older than `age`.
  public Optional<ChainEntry.Gap> gapWithin(Duration age) {
    return lastGap.filter(_ -> clockNs.getAsLong() - lastGapNs <= age.toNanos());
  }

  /// Time since the last finalized block, or since the first complete one.
  public Duration sinceAdvance() {
    return newestSlot < 0 ? Duration.ZERO : Duration.ofNanos(clockNs.getAsLong() - advancedNs);
  }

  @Override
  public void finalized(FinalBlock block) {
    hasDelivered = true;
    advancedNs = clockNs.getAsLong();
    blocks.of(block.evidence()).increment();
    if (block.evidence() != Evidence.ANCESTOR) {
      last = Optional.of(block);
      lastVerified = last;
    }
    synchronized (latenciesNs) {
      block
          .finalityLatencyNs()
          .ifPresent(ns -> latenciesNs[(int) (samples++ % LATENCY_SAMPLES)] = ns);
    }
  }

  void refused() {
    refused.increment();
  }

  /// The number of blocks finalized with this kind of evidence.
  public long count(Evidence evidence) {
    return blocks.of(evidence).sum();
  }

  /// The number of certificates that failed verification.
  public long refusals() {
    return refused.sum();
  }

  /// The newest block with a verified certificate of its own.
  public Optional<FinalBlock> lastVerified() {
    return lastVerified;
  }

  /// The newest block with a certificate of its own, which may be unverified.
  public Optional<FinalBlock> last() {
    return last;
  }

  /// The highest slot of a complete block; -1 before the first.
  public long newestSlot() {
    return newestSlot;
  }

  /// The median time from completion to finality, over recent blocks.
  public OptionalLong medianNs() {
    synchronized (latenciesNs) {
      int count = (int) Math.min(samples, LATENCY_SAMPLES);
      if (count == 0) {
        return OptionalLong.empty();
      }
      long[] sorted = Arrays.copyOf(latenciesNs, count);
      Arrays.sort(sorted);
      return OptionalLong.of(sorted[count / 2]);
    }
  }
}
