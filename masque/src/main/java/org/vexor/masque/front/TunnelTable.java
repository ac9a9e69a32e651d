package org.vexor.masque.front;

import io.netty.buffer.ByteBuf;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.vexor.masque.client.TunnelState;
import org.vexor.masque.client.UdpTunnel;

/// The UDP tunnels of a local listener, by flow. Confined to one event loop.
///
/// Idle tunnels are closed. When the table is full, the least recently used tunnel is evicted.
/// Eviction is needed because DNS resolvers use a new source port, and thus a new tunnel, for every
/// query (RFC 5452 §9.2).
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

  private final FrontLimits limits;
  private final FrontCounters counters;

  /// The tunnels, from least to most recently used.
  private final SequencedMap<K, Entry> entries = new LinkedHashMap<>(16, 0.75f, true);

  private final Future<?> idleSweepTask;

  private static final class Entry {
    private final UdpTunnel tunnel;

    /// When the tunnel was last observed in the `Opening` state, which approximates when it opened.
    private long lastOpeningNs;

    private long lastUsedNs;
    private long sent;
    private long received;

    private Entry(UdpTunnel tunnel, long nowNs) {
      this.tunnel = tunnel;
      lastOpeningNs = nowNs;
    }

    /// Returns whether the tunnel must not be evicted. That is the case if it:
    ///
    /// - is still opening;
    /// - has received more datagrams than it sent, including some since the last check;
    /// - opened within the grace period and has not yet received a response; or
    /// - has sent several datagrams, and was used within the grace period.
    private boolean isInUse(long nowNs) {
      if (tunnel.state() instanceof TunnelState.Opening) {
        lastOpeningNs = nowNs;
        return true;
      }
      return (pollReceived(nowNs) && received > sent)
          || (received == 0 && nowNs - lastOpeningNs < GRACE_NS)
          || (sent > 1 && nowNs - lastUsedNs < GRACE_NS);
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

  TunnelTable(EventLoop loop, FrontLimits limits, FrontCounters counters) {
    this.limits = limits;
    this.counters = counters;
    long periodNs = Math.max(1, limits.idle().toNanos() / SWEEPS_PER_IDLE_TIMEOUT);
    idleSweepTask =
        loop.scheduleWithFixedDelay(this::closeIdle, periodNs, periodNs, TimeUnit.NANOSECONDS);
  }

  /// Sends a payload through the flow's tunnel, which is opened if necessary.
  ///
  /// @param payload released by this call or by the tunnel
  void send(K flow, Supplier<UdpTunnel> open, ByteBuf payload) {
    long nowNs = System.nanoTime();
    Entry entry = entries.get(flow);
    if (entry == null) {
      if (entries.size() >= limits.tunnels() && !evict(nowNs)) {
        counters.tunnelsRefused.increment();
        payload.release();
        return;
      }
      entry = new Entry(open.get(), nowNs);
      entries.put(flow, entry);
      counters.tunnelsOpened.increment();
    }
    entry.lastUsedNs = nowNs;
    entry.sent++;
    (entry.tunnel.send(payload) ? counters.payloadsOut : counters.droppedOut).increment();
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
    long nowNs = System.nanoTime();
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
  }
}
