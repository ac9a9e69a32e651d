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

  private SendRate(QuicChannel channel, long capacityBytesPerSecond) {
    long nowNs = System.nanoTime();
    boolean isStated = capacityBytesPerSecond > 0;
    double bytesPerNs =
        isStated ? PAYLOAD_SHARE * (double) capacityBytesPerSecond / 1e9 : Pacer.NO_LIMIT;
    this.channel = channel;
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

  /// Counts stream data, and returns how long it must wait.
  long reserveStream(int bytes) {
    return streams.charge(bytes, System.nanoTime());
  }
}
