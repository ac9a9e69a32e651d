package org.vexor.masque.local;

import io.netty.buffer.ByteBuf;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Queue;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.vexor.masque.client.TunnelState;
import org.vexor.masque.client.UdpTunnel;

/// The UDP tunnels of a local listener, by flow. Confined to one event loop.
///
/// Idle tunnels are closed. When the table is full, the least recently used tunnel is evicted.
/// Eviction is needed because DNS resolvers use a new source port, and thus a new tunnel, for every
/// query (RFC 5452 §9.2). If no tunnel can be evicted yet, the datagrams of new flows wait in a
/// queue that is bounded in datagrams and in bytes. The datagrams of a flow are never reordered.
///
/// @param <K> the key that identifies a flow, such as the sender's address
final class TunnelTable<K> {
  private static final int SWEEPS_PER_IDLE_TIMEOUT = 4;

  /// How long a sender is assumed to wait for its first response; this is the usual timeout of a
  /// DNS resolver. An eviction within this time is counted as early.
  private static final long RESPONSE_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);

  /// How long a tunnel is protected from eviction after it opens, or after its latest use if it has
  /// sent several datagrams. Without this grace period, overload would evict every tunnel before
  /// its response arrives, and nothing would be delivered.
  private static final long GRACE_NS = TimeUnit.SECONDS.toNanos(1);

  /// The maximum number of tunnels that one eviction examines, which bounds the work per datagram
  /// when the table is full.
  private static final int MAX_CANDIDATES = 32;

  /// A tunnel that takes longer than this to open shows that the path to the proxy is slow, as just
  /// after either process has started. On a fast path, a queued datagram waits at most this long.
  static final long SLOW_OPENING_NS = TimeUnit.MILLISECONDS.toNanos(250);

  /// The capacity of the queue in datagrams, as a multiple of the table's.
  private static final int QUEUED_PER_TUNNEL = 4;

  /// The capacity of the queue in payload bytes.
  static final int MAX_QUEUED_BYTES = 8 << 20;

  private static final long RETRY_MS = 5;

  private final EventLoop loop;
  private final ListenerLimits limits;
  private final ListenerCounters counters;

  /// The tunnels, from least to most recently used.
  private final SequencedMap<K, Entry> entries = new LinkedHashMap<>(16, 0.75f, true);

  /// The flows that wait for a tunnel, oldest first; none of them is in `entries`. A retry is
  /// scheduled while there are any.
  private final SequencedMap<K, Waiting> queue = new LinkedHashMap<>();

  private final Future<?> idleSweepTask;

  /// The end of the period in which the path to the proxy counts as slow.
  private long slowUntilNs;

  /// A recent tunnel whose opening is watched, to detect a slow path before the table is full.
  private @Nullable Entry sampled;

  private int queuedDatagrams;
  private int queuedBytes;

  /// The datagrams of a flow that has been waiting for a tunnel since `sinceNs`.
  private record Waiting(Supplier<UdpTunnel> open, Queue<ByteBuf> payloads, long sinceNs) {}

  private final class Entry {
    private final UdpTunnel tunnel;
    private final long createdNs;

    /// When the tunnel was last observed in the `Opening` state, which approximates when it opened.
    private long lastOpeningNs;

    private long lastUsedNs;
    private long sent;
    private long received;

    private Entry(UdpTunnel tunnel, long nowNs) {
      this.tunnel = tunnel;
      createdNs = nowNs;
      lastOpeningNs = nowNs;
    }

    /// Returns whether the tunnel must not be evicted. That is the case if it:
    ///
    /// - is still opening;
    /// - has received more datagrams than it sent, including some since the last check;
    /// - has not yet received a response, and opened within the grace period or, on a slow path,
    ///   within the response timeout; or
    /// - has sent several datagrams, and was used within the grace period.
    private boolean isInUse(long nowNs) {
      if (pollOpening(nowNs)) {
        return true;
      }
      long responseWaitNs = isPathSlow(nowNs) ? RESPONSE_TIMEOUT_NS : GRACE_NS;
      return (pollReceived(nowNs) && received > sent)
          || (received == 0 && nowNs - lastOpeningNs < responseWaitNs)
          || (sent > 1 && nowNs - lastUsedNs < GRACE_NS);
    }

    /// Returns whether the tunnel is still opening, and marks the path as slow if that takes long.
    private boolean pollOpening(long nowNs) {
      if (!(tunnel.state() instanceof TunnelState.Opening)) {
        return false;
      }
      lastOpeningNs = nowNs;
      if (nowNs - createdNs > SLOW_OPENING_NS) {
        slowUntilNs = nowNs + RESPONSE_TIMEOUT_NS;
      }
      return true;
    }

    /// Returns whether datagrams have arrived since the last call, and if so updates the time of
    /// last use.
    private boolean pollReceived(long nowNs) {
      long before = received;
      received = tunnel.counters().received();
      if (received != before) {
        lastUsedNs = nowNs;
      }
      return received != before;
    }
  }

  TunnelTable(EventLoop loop, ListenerLimits limits, ListenerCounters counters) {
    this.loop = loop;
    this.limits = limits;
    this.counters = counters;
    slowUntilNs = loop.ticker().nanoTime();
    long periodNs = Math.max(1, limits.idle().toNanos() / SWEEPS_PER_IDLE_TIMEOUT);
    idleSweepTask =
        loop.scheduleWithFixedDelay(this::closeIdle, periodNs, periodNs, TimeUnit.NANOSECONDS);
  }

  /// Sends a payload through the flow's tunnel, which is opened if necessary.
  ///
  /// @param payload released by this call or by the tunnel
  void send(K flow, Supplier<UdpTunnel> open, ByteBuf payload) {
    long nowNs = loop.ticker().nanoTime();
    Entry entry = entries.get(flow);
    if (entry == null && queue.isEmpty()) {
      entry = tryOpen(flow, open, nowNs);
    }
    if (entry == null) {
      enqueue(flow, open, payload, nowNs);
    } else {
      send(entry, payload, nowNs);
    }
  }

  private void send(Entry entry, ByteBuf payload, long nowNs) {
    entry.lastUsedNs = nowNs;
    entry.sent++;
    (entry.tunnel.send(payload) ? counters.payloadsOut : counters.droppedOut).increment();
  }

  /// Opens a flow's tunnel. Returns null if the table is full and no tunnel can be evicted.
  private @Nullable Entry tryOpen(K flow, Supplier<UdpTunnel> open, long nowNs) {
    if (entries.size() >= limits.tunnels() && !evict(nowNs)) {
      return null;
    }
    var entry = new Entry(open.get(), nowNs);
    entries.put(flow, entry);
    counters.tunnelsOpened.increment();
    if (sampled == null || !sampled.pollOpening(nowNs)) {
      sampled = entry;
    }
    return entry;
  }

  private void enqueue(K flow, Supplier<UdpTunnel> open, ByteBuf payload, long nowNs) {
    if (queuedDatagrams >= (long) QUEUED_PER_TUNNEL * limits.tunnels()
        || payload.readableBytes() > MAX_QUEUED_BYTES - queuedBytes) {
      refuse(payload);
      return;
    }
    if (queue.isEmpty()) {
      scheduleRetry();
    }
    queuedDatagrams++;
    queuedBytes += payload.readableBytes();
    queue
        .computeIfAbsent(flow, _ -> new Waiting(open, new ArrayDeque<>(1), nowNs))
        .payloads()
        .add(payload);
  }

  private void scheduleRetry() {
    var _ = loop.schedule(this::sendQueued, RETRY_MS, TimeUnit.MILLISECONDS);
  }

  /// Opens tunnels for waiting flows while the table has capacity, and drops the datagrams of flows
  /// that have timed out. A flow's datagrams are sent together, so that no later one overtakes
  /// them.
  private void sendQueued() {
    long nowNs = loop.ticker().nanoTime();
    while (!queue.isEmpty()) {
      Map.Entry<K, Waiting> oldest = queue.firstEntry();
      Entry entry = tryOpen(oldest.getKey(), oldest.getValue().open(), nowNs);
      long timeoutNs = isPathSlow(nowNs) ? RESPONSE_TIMEOUT_NS : SLOW_OPENING_NS;
      if (entry != null) {
        dequeueOldest(payload -> send(entry, payload, nowNs));
      } else if (nowNs - oldest.getValue().sinceNs() >= timeoutNs) {
        dequeueOldest(this::refuse);
      } else {
        scheduleRetry();
        return;
      }
    }
  }

  /// Removes the flow that has waited longest, and passes its payloads to `consumer` in order.
  private void dequeueOldest(Consumer<ByteBuf> consumer) {
    for (ByteBuf payload : queue.pollFirstEntry().getValue().payloads()) {
      queuedDatagrams--;
      queuedBytes -= payload.readableBytes();
      consumer.accept(payload);
    }
  }

  private boolean isPathSlow(long nowNs) {
    return slowUntilNs - nowNs > 0;
  }

  private void refuse(ByteBuf payload) {
    counters.tunnelsRefused.increment();
    payload.release();
  }

  /// Evicts the least recently used tunnel that is not in use.
  ///
  /// @return false if all candidates are in use
  private boolean evict(long nowNs) {
    for (int i = Math.min(MAX_CANDIDATES, entries.size() + 1); i > 0; i--) {
      Map.Entry<K, Entry> oldest = entries.pollFirstEntry();
      if (!oldest.getValue().isInUse(nowNs)) {
        evict(oldest.getValue(), nowNs);
        return true;
      }
      entries.putLast(oldest.getKey(), oldest.getValue());
    }
    return false;
  }

  private void evict(Entry victim, long nowNs) {
    counters.tunnelsEvicted.increment();
    if (victim.received == 0 && nowNs - victim.lastUsedNs < RESPONSE_TIMEOUT_NS) {
      counters.tunnelsEvictedEarly.increment();
    }
    close(victim);
  }

  private void closeIdle() {
    long nowNs = loop.ticker().nanoTime();
    entries
        .values()
        .removeIf(
            entry -> {
              boolean isIdle =
                  !entry.pollReceived(nowNs) && nowNs - entry.lastUsedNs > limits.idle().toNanos();
              if (isIdle) {
                close(entry);
              }
              return isIdle;
            });
  }

  private void close(Entry entry) {
    entry.tunnel.close();
    counters.tunnelsClosed.increment();
  }

  /// Closes all tunnels.
  void close() {
    idleSweepTask.cancel(false);
    entries.values().forEach(this::close);
    entries.clear();
    while (!queue.isEmpty()) {
      dequeueOldest(this::refuse);
    }
  }
}
