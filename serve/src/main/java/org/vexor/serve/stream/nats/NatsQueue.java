package org.vexor.serve.stream.nats;

import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.vexor.solana.Hash;
import org.vexor.turbine.entries.EntryListener;
import org.vexor.turbine.store.ChainEntry;

/// Events that wait for the server. A full buffer drops batches and marks their slot; statuses are
/// kept for hours, and then merged into a gap. One producer, one consumer.
final class NatsQueue implements EntryListener {
  private static final int MAX_EVENTS = 1 << 17;

  private final long maxBytes;
  private final BlockingQueue<NatsEvent> events = new LinkedBlockingQueue<>(MAX_EVENTS);
  private final AtomicLong bytes = new AtomicLong();
  private final AtomicLong dropped = new AtomicLong();

  // Of open slots.
  private final Map<Long, Hash> replacements = new HashMap<>();
  private final Set<Long> damaged = new HashSet<>();

  private long firstDropped = Long.MAX_VALUE;
  private long lastDropped = -1;

  NatsQueue(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  @Override
  public void entries(long slot, int firstIndex, int lastIndex, byte[] batch, int length) {
    if (bytes.get() + length <= maxBytes && events.size() < MAX_EVENTS / 2) {
      bytes.addAndGet(length);
      offer(
          new NatsEvent.Batch(
              slot, firstIndex, lastIndex, Arrays.copyOf(batch, length), replacement(slot)));
    } else {
      dropped.incrementAndGet();
      damaged.add(slot);
    }
  }

  @Override
  public void voided(long slot, int beforeIndex) {
    offer(new NatsEvent.Voided(slot, beforeIndex, replacement(slot)));
  }

  @Override
  public void finished(long slot, Optional<Hash> blockId) {
    offer(new NatsEvent.Complete(slot, blockId, replacement(slot), damaged.remove(slot)));
    replacements.remove(slot);
  }

  @Override
  public void abandoned(long slot) {
    offer(new NatsEvent.Abandoned(slot, replacement(slot)));
    damaged.remove(slot);
    replacements.remove(slot);
  }

  @Override
  public void replaced(long slot, Hash blockId) {
    offer(new NatsEvent.Replaced(slot, blockId));
    damaged.remove(slot);
    replacements.put(slot, blockId);
  }

  @Override
  public void finalized(long slot, Hash blockId) {
    offer(new NatsEvent.Finalized(slot, blockId));
  }

  @Override
  public void gap(ChainEntry.Gap gap) {
    offer(new NatsEvent.Gap(gap));
  }

  private Optional<Hash> replacement(long slot) {
    return Optional.ofNullable(replacements.get(slot));
  }

  private void offer(NatsEvent event) {
    if (lastDropped >= 0
        && events.offer(
            new NatsEvent.Gap(
                new ChainEntry.Gap(firstDropped, lastDropped, ChainEntry.Reason.OVERLOADED)))) {
      firstDropped = Long.MAX_VALUE;
      lastDropped = -1;
    }
    if (!events.offer(event)) {
      dropped.incrementAndGet();
      firstDropped =
          Math.min(
              firstDropped,
              event instanceof NatsEvent.Gap(var gap) ? gap.firstSlot() : event.slot());
      lastDropped = Math.max(lastDropped, event.slot());
    }
  }

  @Nullable NatsEvent poll(long timeoutMs) throws InterruptedException {
    NatsEvent event = events.poll(timeoutMs, TimeUnit.MILLISECONDS);
    if (event instanceof NatsEvent.Batch batch) {
      bytes.addAndGet(-batch.bytes().length);
    }
    return event;
  }

  int size() {
    return events.size();
  }

  long dropped() {
    return dropped.get();
  }
}
