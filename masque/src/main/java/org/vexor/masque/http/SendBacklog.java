package org.vexor.masque.http;

import io.netty.buffer.ByteBuf;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.ObjLongConsumer;

/// The payloads of a [UdpFlow] that wait for a congested connection. A payload that has waited too
/// long is dropped, so that congestion costs some payloads instead of delaying all. Confined to the
/// stream's event loop.
final class SendBacklog {
  /// Long enough for BBR's periodic measurement of the round trip, and shorter than a Solana slot.
  static final long MAX_WAIT_NS = TimeUnit.MILLISECONDS.toNanos(250);

  /// As in CoDel (RFC 8289), payloads wait only briefly under [Overload].
  private static final long OVERLOAD_WAIT_NS = TimeUnit.MILLISECONDS.toNanos(20);

  /// More than mainnet's shreds of [#MAX_WAIT_NS].
  static final int MAX_BYTES = 2 << 20;

  /// The memory of an entry besides its payload.
  private static final int ENTRY_BYTES = 128;

  private final RequestStream stream;
  private final Runnable onExpired;
  private final Overload overload;
  private final Queue<Entry> entries = new ArrayDeque<>(0);
  private int bytes;
  private boolean isExpiryScheduled;

  private record Entry(long contextId, ByteBuf payload, long queuedNs) {}

  /// @param onExpired called for each payload that has waited too long
  SendBacklog(RequestStream stream, Runnable onExpired) {
    this.stream = stream;
    this.onExpired = onExpired;
    overload = new Overload(nowNs());
  }

  boolean isEmpty() {
    return entries.isEmpty();
  }

  /// Copies and consumes a payload, unless the backlog is full.
  boolean offer(long contextId, ByteBuf payload) {
    long nowNs = nowNs();
    expire(nowNs);
    int length = payload.readableBytes();
    if (bytes + ENTRY_BYTES + length > MAX_BYTES) {
      overload.onDrop(nowNs);
      return false;
    }
    bytes += ENTRY_BYTES + length;
    ByteBuf copy = stream.allocator().directBuffer(length).writeBytes(payload);
    entries.add(new Entry(contextId, copy, nowNs));
    scheduleExpiry();
    return true;
  }

  /// Passes the payloads and their context IDs to `sender`, oldest first, while `isWritable`.
  void drain(BooleanSupplier isWritable, ObjLongConsumer<ByteBuf> sender) {
    if (!entries.isEmpty()) {
      expire(nowNs());
    }
    while (!entries.isEmpty() && isWritable.getAsBoolean()) {
      Entry oldest = remove();
      overload.onSent();
      try {
        sender.accept(oldest.payload(), oldest.contextId());
      } finally {
        oldest.payload().release();
      }
    }
  }

  /// Frees the memory of a flow that neither sends nor becomes writable any more.
  private void scheduleExpiry() {
    if (!isExpiryScheduled && !entries.isEmpty()) {
      isExpiryScheduled = true;
      var _ = stream.eventLoop().schedule(this::onTimer, MAX_WAIT_NS, TimeUnit.NANOSECONDS);
    }
  }

  private void onTimer() {
    isExpiryScheduled = false;
    expire(nowNs());
    scheduleExpiry();
  }

  private void expire(long nowNs) {
    long maxWaitNs = overload.isActive(nowNs) ? OVERLOAD_WAIT_NS : MAX_WAIT_NS;
    while (!entries.isEmpty() && nowNs - entries.element().queuedNs() >= maxWaitNs) {
      remove().payload().release();
      overload.onDrop(nowNs);
      onExpired.run();
    }
  }

  private Entry remove() {
    Entry oldest = entries.remove();
    bytes -= ENTRY_BYTES + oldest.payload().readableBytes();
    return oldest;
  }

  private long nowNs() {
    return stream.eventLoop().ticker().nanoTime();
  }
}
