package org.vexor.quic;

import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicConnectionPathStats;
import io.netty.util.concurrent.Future;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import org.vexor.quic.quiche.QuicheCalls;
import org.vexor.quic.quiche.Scratch;

/// Detects an MTU black hole (RFC 8899 §4.3): small packets still arrive, but large ones do not, as
/// after a route change. quiche would retransmit the large packets for ever.
///
/// While the connection sends data, this periodically sends a probe stream that fills a packet. A
/// probe that stays unacknowledged while the peer's packets keep arriving reveals the black hole.
/// Without flow control credit the probe is reset at once; the reset is small, but is stuck too if
/// it follows lost packets. Event loop only.
final class BlackHoleDetector {
  private static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(500);

  /// Allows for several retransmissions; on a slow path, a multiple of the round-trip time is used.
  private static final long PROBE_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(4);

  private static final long PROBE_INTERVAL_NS = TimeUnit.SECONDS.toNanos(3);

  private static final int TIMEOUT_ROUND_TRIPS = 8;

  /// An upper bound for the packet and frame headers of a probe.
  private static final int OVERHEAD_BYTES = 60;

  private static final int NO_ERROR = 0;
  private static final int NO_STREAM = -1;

  private final QuicChannel channel;
  private final Object connection;
  private final byte[] type;
  private final Runnable onBlackHole;
  private long sentBytes;

  /// Whether a full packet's worth of data was sent since the last probe.
  private boolean probeDue;

  private long probeStream = NO_STREAM;
  private long probeSentNs = System.nanoTime();
  private int activePolls;
  private long received;

  /// @param type the probe's stream type prefix, which makes the peer discard it
  BlackHoleDetector(QuicChannel channel, byte[] type, Runnable onBlackHole) {
    this.channel = channel;
    this.connection = QuicheCalls.connection(channel);
    this.type = type;
    this.onBlackHole = onBlackHole;
  }

  void schedulePoll() {
    var _ = channel.eventLoop().schedule(this::poll, POLL_INTERVAL_NS, TimeUnit.NANOSECONDS);
  }

  private void poll() {
    long address = QuicheCalls.address(connection);
    if (address == -1) {
      return;
    }
    Future<QuicConnectionPathStats> stats = channel.collectPathStats(0);
    if (!stats.isSuccess()) {
      return;
    }
    QuicConnectionPathStats now = stats.getNow();
    activePolls += now.recv() > received ? 1 : 0;
    received = now.recv();
    if (probeStream != NO_STREAM && QuicheCalls.capacity(address, probeStream) < 0) {
      // quiche forgets a stream once it is fully acknowledged.
      probeStream = NO_STREAM;
    }
    probeDue |= now.sentBytes() - sentBytes > EndpointOptions.SMALLEST_MTU;
    sentBytes = now.sentBytes();
    if (probeStream != NO_STREAM && probeTimedOut(now)) {
      onBlackHole.run();
      return;
    }
    if (probeStream == NO_STREAM
        && probeDue
        && now.pmtu() > EndpointOptions.SMALLEST_MTU
        && System.nanoTime() - probeSentNs >= PROBE_INTERVAL_NS) {
      sendProbe(address, Math.toIntExact(now.pmtu()) - OVERHEAD_BYTES);
    }
    schedulePoll();
  }

  /// Counts only the poll intervals in which packets arrived from the peer.
  private boolean probeTimedOut(QuicConnectionPathStats now) {
    long timeoutNs = Math.max(PROBE_TIMEOUT_NS, TIMEOUT_ROUND_TRIPS * now.rtt());
    return System.nanoTime() - probeSentNs >= timeoutNs
        && activePolls >= timeoutNs / POLL_INTERVAL_NS - 1;
  }

  private void sendProbe(long address, int length) {
    if (QuicheCalls.streamsLeft(address) <= 0) {
      return;
    }
    Scratch scratch = Scratch.ofThread();
    scratch.fill(Arrays.copyOf(type, length), 0, length);
    probeStream = QuicheCalls.nextStream(channel);
    probeSentNs = System.nanoTime();
    activePolls = 0;
    probeDue = false;
    // An empty write opens the stream even without flow control credit.
    int _ = QuicheCalls.send(address, probeStream, scratch.address(), 0, false);
    if (QuicheCalls.send(address, probeStream, scratch.address(), length, true) < length) {
      int _ = QuicheCalls.shutdown(address, probeStream, QuicheCalls.SHUTDOWN_WRITE, NO_ERROR);
    }
    QuicheCalls.sendAndFlush(channel);
  }
}
