package org.vexor.turbine.repair;

import java.io.IOException;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.vexor.base.FixedWindow;
import org.vexor.base.MemoryBudget;
import org.vexor.base.TokenBucket;
import org.vexor.turbine.store.ChainEntry;
import org.vexor.turbine.store.StoreContent;

/// An LRU cache of the blocks that peers request, with a time limit on disk reads. Not thread-safe.
final class StoredBlocks {
  /// The time per second that reads for staked peers may take. Reads for all other peers have a
  /// separate limit of the same size, so they cannot use up this one.
  private static final double READ_NS_PER_SECOND = 250e6;

  /// The most that one read is charged, so that a stalled disk suspends reads only for seconds.
  private static final long MAX_CHARGE_NS = TimeUnit.SECONDS.toNanos(1);

  /// The rate limit for index lookups of slots that are not recent, each of which may read from
  /// disk. Staked peers are exempt, so that the others cannot use it up for them.
  private static final int LOOKUPS_PER_SECOND = 1_000;

  /// This many of the newest slots count as recent. Their indexes are in memory or in the page
  /// cache, so looking them up is not rate limited.
  private static final int RECENT_SLOTS = 1_024;

  private static final long MAX_BYTES = MemoryBudget.REPAIR_CACHE.bytes();

  /// How long a cached slot is served before it is checked for new shreds and for finality.
  private static final long CACHE_TTL_NS = TimeUnit.MILLISECONDS.toNanos(100);

  /// @param finalized the slot's finalized block when it was read, which selected its shreds
  private record Cached(
      StoredBlock block, int shredCount, Optional<ChainEntry.Block> finalized, long checkedNs) {}

  private final StoreContent content;
  private final LongSupplier clockNs;
  private final Runnable onShed;
  private final TokenBucket stakedReadTime;
  private final TokenBucket unstakedReadTime;
  private final Map<Long, Cached> cache = new LinkedHashMap<>(16, 0.75f, true);
  private final FixedWindow lookups;
  private long cachedBytes;
  private long generation;
  private long oldestRecentSlot;
  private long nextRefreshNs;

  /// @param onShed runs when a block is not returned because of a limit
  StoredBlocks(StoreContent content, LongSupplier clockNs, Runnable onShed) {
    this.content = content;
    this.clockNs = clockNs;
    this.onShed = onShed;
    nextRefreshNs = clockNs.getAsLong();
    stakedReadTime = new TokenBucket(READ_NS_PER_SECOND, READ_NS_PER_SECOND, nextRefreshNs);
    unstakedReadTime = new TokenBucket(READ_NS_PER_SECOND, READ_NS_PER_SECOND, nextRefreshNs);
    lookups = new FixedWindow(TimeUnit.SECONDS.toNanos(1), nextRefreshNs);
  }

  /// Returns the stored shreds of a slot. Returns empty if there are none, or if the slot is not
  /// cached and reading it fails or would exceed a limit.
  Optional<StoredBlock> of(long slot, boolean isStaked) {
    try {
      return lookUp(slot, isStaked);
    } catch (IOException _) {
      // The protocol has no error response. The failure is not cached, so the peer's retry reads
      // again, and the ledger's status reports it through StoreContent.takeReadFailure().
      return Optional.empty();
    }
  }

  private Optional<StoredBlock> lookUp(long slot, boolean isStaked) throws IOException {
    long now = clockNs.getAsLong();
    long currentGeneration = content.generation();
    if (generation != currentGeneration) {
      generation = currentGeneration;
      cache.clear();
      cachedBytes = 0;
      nextRefreshNs = now;
    }
    if (now - nextRefreshNs >= 0) {
      nextRefreshNs = now + TimeUnit.SECONDS.toNanos(1);
      Optional<ChainEntry> last = content.finality().last();
      oldestRecentSlot =
          (last.isPresent() ? last.get().lastSlot() : content.highestSlot().orElse(0))
              - RECENT_SLOTS;
    }
    Cached cached = cache.get(slot);
    if (cached != null && now - cached.checkedNs() < CACHE_TTL_NS) {
      return Optional.of(cached.block());
    }
    TokenBucket readTime = isStaked ? stakedReadTime : unstakedReadTime;
    if (readTime.available(now) <= 0
        || (!isStaked && slot < oldestRecentSlot && !lookups.tryAdd(1, LOOKUPS_PER_SECOND, now))) {
      // A cached block is served unchecked, because the check may read from disk too.
      if (cached == null) {
        onShed.run();
      }
      return Optional.ofNullable(cached).map(Cached::block);
    }
    try {
      return refresh(slot, now);
    } finally {
      long endNs = clockNs.getAsLong();
      readTime.take((double) Math.min(endNs - now, MAX_CHARGE_NS), endNs);
    }
  }

  /// Reads a slot, unless the cache has its current shreds.
  private Optional<StoredBlock> refresh(long slot, long now) throws IOException {
    Cached cached = cache.get(slot);
    int shredCount = content.shredCount(slot);
    Optional<ChainEntry.Block> finalized = content.finality().blockAt(slot);
    if (cached != null && !cached.finalized().equals(finalized)) {
      cache.remove(slot);
      cachedBytes -= cached.block().bytes();
      cached = null;
    }
    if (cached != null && cached.shredCount() == shredCount) {
      cache.put(slot, new Cached(cached.block(), shredCount, finalized, now));
    } else if (shredCount > 0) {
      cached = read(slot, shredCount, finalized, now);
    }
    return shredCount == 0 || cached == null ? Optional.empty() : Optional.of(cached.block());
  }

  private Cached read(long slot, int shredCount, Optional<ChainEntry.Block> finalized, long now)
      throws IOException {
    StoredBlock block = new StoredBlock(slot);
    content.currentShreds(slot).forEach(block::add);
    Cached read = new Cached(block, shredCount, finalized, now);
    Cached previous = cache.put(slot, read);
    cachedBytes += block.bytes() - (previous == null ? 0 : previous.block().bytes());
    Iterator<Cached> oldest = cache.values().iterator();
    while (cachedBytes > MAX_BYTES && cache.size() > 1) {
      cachedBytes -= oldest.next().block().bytes();
      oldest.remove();
    }
    return read;
  }
}
