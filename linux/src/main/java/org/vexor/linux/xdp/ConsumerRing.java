package org.vexor.linux.xdp;

import java.lang.foreign.MemorySegment;

/// An AF_XDP ring that the kernel produces into. Call [#available], read the entries, then
/// [#release] them. See [ProducerRing] for memory ordering. Not thread-safe.
public abstract sealed class ConsumerRing permits CompletionRing, ReceiveRing {
  final MemorySegment memory;
  private final RingOffsets offsets;
  private final long entries;
  private final int size;
  private final int mask;
  private int consumer;
  private int cachedProducer;

  ConsumerRing(MemorySegment memory, RingOffsets offsets, int size) {
    this.memory = memory;
    this.offsets = offsets;
    this.entries = offsets.entries();
    this.size = size;
    this.mask = size - 1;
    this.consumer = (int) ProducerRing.INDEX.getAcquire(memory, offsets.consumer());
    this.cachedProducer = producerAcquire();
  }

  /// Returns the number of readable entries, up to `limit`. The producer index is reread only when
  /// the cached entries are used up, so more may be waiting.
  public final int available(int limit) {
    int count = cachedProducer - consumer;
    if (count == 0) {
      cachedProducer = producerAcquire();
      count = cachedProducer - consumer;
    }
    return Math.min(count, limit);
  }

  /// Returns the number of published entries that have not been released.
  public final int backlog() {
    return producerAcquire() - consumer;
  }

  /// Returns whether the kernel has produced any entry. Thread-safe.
  public final boolean wasUsed() {
    return producerAcquire() != 0;
  }

  /// Releases the first `count` entries, which must not be read afterwards.
  public final void release(int count) {
    consumer += count;
    ProducerRing.INDEX.setRelease(memory, offsets.consumer(), consumer);
  }

  /// Returns the ring's capacity, a power of two.
  public final int size() {
    return size;
  }

  /// Returns the byte offset of the entry `ahead` positions past the consumer index, for entries of
  /// `bytes` each.
  final long slot(int ahead, int bytes) {
    return entries + (long) ((consumer + ahead) & mask) * bytes;
  }

  final int entriesBeforeWrap() {
    return size - (consumer & mask);
  }

  private int producerAcquire() {
    return (int) ProducerRing.INDEX.getAcquire(memory, offsets.producer());
  }
}
