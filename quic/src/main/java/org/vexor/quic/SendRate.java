package org.vexor.quic;

import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicConnectionPathStats;
import io.netty.handler.codec.quic.QuicConnectionStats;
import java.util.Optional;

/// The rate limit of a connection with BBR: its link's stated capacity, or else a [CircuitBreaker].
/// quiche's own maximum rate is not used, because on a short path it shrinks the congestion window
/// below one datagram. Event loop only.
final class SendRate {
  /// The share of a full packet that is payload.
  private static final double PAYLOAD_SHARE = 0.94;

  private final QuicChannel channel;
  private final Pacer datagrams;

  /// Counts stream data and datagrams, so that streams get what datagrams leave of the capacity.
  private final Pacer streams;

  private final Optional<CircuitBreaker> breaker;

  /// One second of the capacity, so that the losses of an earlier feed do not stall a new stream.
  private final long maxLossBytes;

  private long lostBytes;

  private SendRate(QuicChannel channel, long capacityBytesPerSecond) {
    long nowNs = System.nanoTime();
    boolean isStated = capacityBytesPerSecond > 0;
    double bytesPerNs =
        isStated ? PAYLOAD_SHARE * (double) capacityBytesPerSecond / 1e9 : Pacer.NO_LIMIT;
    this.channel = channel;
    maxLossBytes = capacityBytesPerSecond;
    datagrams = new Pacer(bytesPerNs, nowNs);
    streams = new Pacer(bytesPerNs, nowNs);
    breaker = isStated ? Optional.empty() : Optional.of(new CircuitBreaker(datagrams, nowNs));
  }

  /// Returns empty for the algorithms that respond to every loss themselves.
  static Optional<SendRate> of(QuicChannel channel, EndpointOptions options) {
    return options.congestionControl() == EndpointOptions.CongestionControl.BBR
        ? Optional.of(new SendRate(channel, options.maxBytesPerSecond()))
        : Optional.empty();
  }

  boolean isStated() {
    return breaker.isEmpty();
  }

  /// Returns how long a datagram must wait; if 0, it counts as sent.
  long acquireDatagram(int bytes) {
    long nowNs = System.nanoTime();
    if (breaker.isPresent() && breaker.get().isSampleDue(nowNs)) {
      QuicConnectionPathStats path = channel.collectPathStats(0).getNow();
      QuicConnectionStats totals = channel.collectStats().getNow(); // A path's losses stay at 0.
      if (path != null && totals != null) {
        breaker.get().sample(totals.sentBytes(), totals.lostBytes(), path.rtt(), nowNs);
      }
    }
    long waitNs = datagrams.acquire(bytes, nowNs);
    if (waitNs == 0 && isStated()) {
      long _ = streams.charge(bytes, nowNs);
    }
    return waitNs;
  }

  /// Counts stream data, and returns how long its sender must pause. Lost bytes count too, because
  /// quiche retransmits them at once.
  long chargeStream(int bytes) {
    QuicConnectionStats totals = isStated() ? channel.collectStats().getNow() : null;
    long newlyLostBytes = totals == null ? 0 : totals.lostBytes() - lostBytes;
    lostBytes += newlyLostBytes;
    return streams.charge(bytes + Math.min(newlyLostBytes, maxLossBytes), System.nanoTime());
  }
}
