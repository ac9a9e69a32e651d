package org.vexor.quic;

import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicConnectionPathStats;
import io.netty.util.concurrent.Future;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;

/// Tracks the size of the largest datagram (RFC 9221) that fits into one packet of a connection.
/// Netty reports this limit only once, before path MTU discovery has ended, so this class polls the
/// path MTU and recomputes the limit. Event loop only, except for [#maxBytes].
final class PathLimit {
  /// The bytes of a short-header packet that are not datagram payload, excluding the connection ID
  /// of 0 to 20 bytes. They are the first byte (1), the space that quiche reserves for the packet
  /// number (4), the authentication tag (16), and the frame type and length (3).
  private static final int MIN_OVERHEAD_BYTES = 1 + 4 + 16 + 3;

  private static final int MAX_OVERHEAD_BYTES = MIN_OVERHEAD_BYTES + 20;
  private static final long CHECK_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(250);

  /// The minimum interval between path MTU queries by [#mayFitSoon]. Each query costs about a
  /// microsecond.
  private static final long ON_DEMAND_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(1);

  /// The delay before the first poll; it doubles up to [#MAX_POLL_NS]. Discovery ends within a few
  /// round trips, and the MTU rarely changes afterwards.
  private static final long FIRST_POLL_NS = TimeUnit.MILLISECONDS.toNanos(10);

  private static final long MAX_POLL_NS = TimeUnit.SECONDS.toNanos(5);

  /// How long after the handshake the MTU may still grow: a typical round trip, plus the maximum
  /// ACK delay of 25 ms.
  private static final long DISCOVERY_DURATION_NS = TimeUnit.MILLISECONDS.toNanos(250);

  private final QuicChannel channel;
  private final int largestPacketBytes;
  private final Runnable onChange;

  /// The difference between the path MTU and the datagram limit. It is derived in [#enable],
  /// because Netty does not expose the length of the peer's connection IDs. It is empty if the
  /// limit is the peer's own maximum datagram size, which does not depend on the MTU.
  private OptionalInt overheadBytes = OptionalInt.empty();

  private long lastRefreshNs;
  private long discoveryEndNs;
  private volatile int maxBytes;
  private Optional<Future<?>> nextPoll = Optional.empty();
  private boolean closed;

  /// Creates a tracker whose limit is 0 until [#enable] is called.
  ///
  /// @param largestPacketBytes the largest packet size that path MTU discovery tries, or 0 if
  ///   discovery is disabled
  /// @param onChange called when the limit changes from the value that [#enable] set or a later one
  PathLimit(QuicChannel channel, int largestPacketBytes, Runnable onChange) {
    this.channel = channel;
    this.largestPacketBytes = largestPacketBytes;
    this.onChange = onChange;
  }

  /// Sets the initial limit and starts polling. Called when the peer has enabled datagrams.
  ///
  /// @param maximum the datagram limit in bytes that Netty reported
  void enable(int maximum) {
    lastRefreshNs = System.nanoTime();
    discoveryEndNs = lastRefreshNs + DISCOVERY_DURATION_NS;
    int mtu = pathMtu().orElse(0);
    // On a client, Netty reports the limit before discovery starts, and bases it on the largest
    // packet size instead of the current MTU.
    int difference = (maximum > mtu ? largestPacketBytes : mtu) - maximum;
    boolean limitedByPacket = difference >= MIN_OVERHEAD_BYTES && difference <= MAX_OVERHEAD_BYTES;
    overheadBytes = limitedByPacket ? OptionalInt.of(difference) : OptionalInt.empty();
    maxBytes = limitedByPacket ? mtu - difference : maximum;
    schedulePoll(FIRST_POLL_NS);
  }

  /// Schedules the next poll of the path MTU. Polls repeat at growing intervals until [#close],
  /// even while nothing is sent.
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

  /// Returns the current maximum datagram size in bytes, or 0 while datagrams are disabled.
  /// Thread-safe.
  int maxBytes() {
    return maxBytes;
  }

  /// Refreshes the limit if it was last refreshed at least [#CHECK_INTERVAL_NS] ago.
  void refreshIfStale(long nowNs) {
    if (nowNs - lastRefreshNs >= CHECK_INTERVAL_NS) {
      refresh(nowNs);
    }
  }

  /// Makes the next [#refreshIfStale] refresh the limit. Called when quiche has refused a datagram
  /// as too large although it was within the limit.
  void markStale() {
    lastRefreshNs = System.nanoTime() - CHECK_INTERVAL_NS;
  }

  /// Returns whether a datagram of this size fits now, or may fit once discovery ends. Always
  /// returns false if datagrams are disabled, or if the limit does not depend on the MTU.
  boolean mayFitSoon(int bytes) {
    if (maxBytes == 0 || overheadBytes.isEmpty()) {
      return false;
    }
    long nowNs = System.nanoTime();
    if (nowNs - lastRefreshNs >= ON_DEMAND_INTERVAL_NS) {
      refresh(nowNs);
    }
    boolean discovering = nowNs - discoveryEndNs < 0;
    return bytes <= maxBytes
        || (discovering && bytes <= largestPacketBytes - overheadBytes.getAsInt());
  }

  private void refresh(long nowNs) {
    if (maxBytes == 0) {
      return;
    }
    lastRefreshNs = nowNs;
    OptionalInt mtu = pathMtu();
    if (mtu.isPresent() && overheadBytes.isPresent()) {
      int maximum = mtu.getAsInt() - overheadBytes.getAsInt();
      if (maximum > 0 && maximum != maxBytes) {
        maxBytes = maximum;
        onChange.run();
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
