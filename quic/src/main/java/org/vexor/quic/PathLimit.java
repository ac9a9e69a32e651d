package org.vexor.quic;

import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicConnectionPathStats;
import io.netty.util.concurrent.Future;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;

/// Tracks the largest datagram that fits into a packet of a connection. Netty reports it only once,
/// before path MTU discovery ends. Event loop only, except for [#maxBytes].
final class PathLimit {
  /// The overhead of a short-header packet without its connection ID of 0 to 20 bytes: first byte,
  /// packet number as quiche reserves it, authentication tag, frame type and length.
  private static final int MIN_OVERHEAD_BYTES = 1 + 4 + 16 + 3;

  private static final int MAX_OVERHEAD_BYTES = MIN_OVERHEAD_BYTES + 20;
  private static final long CHECK_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(250);

  /// The minimum interval between on-demand queries, each of which costs about a microsecond.
  private static final long ON_DEMAND_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(1);

  /// Discovery ends within a few round trips, and the MTU rarely changes afterwards.
  private static final long FIRST_POLL_NS = TimeUnit.MILLISECONDS.toNanos(10);

  private static final long MAX_POLL_NS = TimeUnit.SECONDS.toNanos(5);

  /// How long after the handshake the MTU may still grow: a typical round trip, plus the maximum
  /// ACK delay of 25 ms.
  private static final long SETTLING_NS = TimeUnit.MILLISECONDS.toNanos(250);

  private final QuicChannel channel;
  private final int largestPacketBytes;
  private final Runnable changed;

  /// Derived when the connection opens, because the length of the peer's connection IDs is not
  /// exposed. Empty if the peer's datagram limit is below the packet size; the limit is then
  /// constant.
  private OptionalInt overheadBytes = OptionalInt.empty();

  private long checkedNs;
  private long settledNs;
  private volatile int maxBytes;
  private Optional<Future<?>> nextPoll = Optional.empty();
  private boolean closed;

  /// @param largestPacketBytes the upper bound of MTU probes, or 0 without discovery
  /// @param changed called when the limit changes
  PathLimit(QuicChannel channel, int largestPacketBytes, Runnable changed) {
    this.channel = channel;
    this.largestPacketBytes = largestPacketBytes;
    this.changed = changed;
  }

  /// Called when the peer has enabled datagrams.
  void enable(int maximum) {
    checkedNs = System.nanoTime();
    settledNs = checkedNs + SETTLING_NS;
    int mtu = pathMtu().orElse(0);
    // A client gets this event before discovery starts, with a limit based on the maximum MTU.
    int difference = (maximum > mtu ? largestPacketBytes : mtu) - maximum;
    boolean limitedByPacket = difference >= MIN_OVERHEAD_BYTES && difference <= MAX_OVERHEAD_BYTES;
    overheadBytes = limitedByPacket ? OptionalInt.of(difference) : OptionalInt.empty();
    maxBytes = limitedByPacket ? mtu - difference : maximum;
    schedulePoll(FIRST_POLL_NS);
  }

  /// Polls the MTU at growing intervals, also while nothing is sent.
  private void schedulePoll(long delayNs) {
    nextPoll =
        Optional.of(
            channel
                .eventLoop()
                .schedule(
                    () -> {
                      if (!closed) {
                        refresh(System.nanoTime());
                        schedulePoll(Math.min(2 * delayNs, MAX_POLL_NS));
                      }
                    },
                    delayNs,
                    TimeUnit.NANOSECONDS));
  }

  /// Returns the current maximum payload, or 0 while datagrams are disabled. Thread-safe.
  int maxBytes() {
    return maxBytes;
  }

  /// Refreshes the limit if it is stale.
  void check(long nowNs) {
    if (nowNs - checkedNs >= CHECK_INTERVAL_NS) {
      refresh(nowNs);
    }
  }

  /// Makes the next [#check] refresh the limit, after quiche refused a datagram within it.
  void expire() {
    checkedNs = System.nanoTime() - CHECK_INTERVAL_NS;
  }

  /// Returns whether a datagram of this size fits now, or may fit once discovery ends.
  boolean mayFitSoon(int bytes) {
    if (maxBytes == 0 || overheadBytes.isEmpty()) {
      return false;
    }
    long nowNs = System.nanoTime();
    if (nowNs - checkedNs >= ON_DEMAND_INTERVAL_NS) {
      refresh(nowNs);
    }
    boolean settling = nowNs - settledNs < 0;
    return bytes <= maxBytes
        || (settling && bytes <= largestPacketBytes - overheadBytes.getAsInt());
  }

  private void refresh(long nowNs) {
    if (maxBytes == 0) {
      return;
    }
    checkedNs = nowNs;
    OptionalInt mtu = pathMtu();
    if (mtu.isPresent() && overheadBytes.isPresent()) {
      int maximum = mtu.getAsInt() - overheadBytes.getAsInt();
      if (maximum > 0 && maximum != maxBytes) {
        maxBytes = maximum;
        changed.run();
      }
    }
  }

  private OptionalInt pathMtu() {
    Future<QuicConnectionPathStats> path = channel.collectPathStats(0);
    return path.isSuccess()
        ? OptionalInt.of(Math.toIntExact(path.getNow().pmtu()))
        : OptionalInt.empty();
  }

  void close() {
    closed = true;
    nextPoll.ifPresent(next -> next.cancel(false));
  }
}
