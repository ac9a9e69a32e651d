package org.vexor.quic;

import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicConnectionPathStats;
import io.netty.util.concurrent.Future;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import org.vexor.quic.quiche.QuicheCalls;
import org.vexor.quic.quiche.Scratch;

/// Detects an MTU black hole (RFC 8899 §4.3): small packets still reach the peer, but large ones do
/// not, for example after a route change. The QUIC library, quiche, would retransmit the large
/// packets indefinitely.
///
/// Once the connection has sent data, and while its path MTU is above the QUIC minimum, the
/// detector periodically sends a probe, which is a stream with enough data to fill a packet. It
/// reports a black hole if a probe stays unacknowledged although the peer's packets keep arriving.
///
/// If flow control does not allow the whole probe, the probe stream is reset at once. The
/// RESET_STREAM frame is small, but it still reveals a black hole, because it is held up behind the
/// large packets that were lost. Event loop only.
final class BlackHoleDetector {
  private static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(500);

  /// The minimum time to wait for the acknowledgement of a probe, which allows for several
  /// retransmissions. The timeout is [#TIMEOUT_ROUND_TRIPS] round-trip times if that is longer.
  private static final long PROBE_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(4);

  private static final long PROBE_INTERVAL_NS = TimeUnit.SECONDS.toNanos(3);

  private static final int TIMEOUT_ROUND_TRIPS = 8;

  /// An upper bound for the size of the packet and frame headers of a probe.
  private static final int OVERHEAD_BYTES = 60;

  private static final int NO_ERROR = 0;
  private static final int NO_STREAM = -1;

  private final QuicChannel channel;
  private final Object quicheConnection;
  private final byte[] probeStreamType;
  private final Runnable onBlackHole;
  private long lastSentBytes;

  /// Whether more than [EndpointOptions#MIN_MTU_BYTES] bytes were sent in any one poll interval
  /// since the last probe. A probe's own bytes count, so probing continues once it has started.
  private boolean probeDue;

  private long probeStream = NO_STREAM;
  private long probeSentNs = System.nanoTime();

  /// The number of poll intervals since the last probe in which packets arrived from the peer.
  private int activePolls;

  private long lastReceivedPackets;

  /// Creates a detector, which starts with the first call of [#schedulePoll].
  ///
  /// @param probeStreamType the first bytes of each probe stream: a stream type that the peer
  ///   discards
  /// @param onBlackHole called once if a black hole is detected
  BlackHoleDetector(QuicChannel channel, byte[] probeStreamType, Runnable onBlackHole) {
    this.channel = channel;
    this.quicheConnection = QuicheCalls.connection(channel);
    this.probeStreamType = probeStreamType;
    this.onBlackHole = onBlackHole;
  }

  /// Schedules the next check. Checks repeat until the connection closes or a black hole is
  /// detected.
  void schedulePoll() {
    var _ = channel.eventLoop().schedule(this::poll, POLL_INTERVAL_NS, TimeUnit.NANOSECONDS);
  }

  private void poll() {
    long address = QuicheCalls.address(quicheConnection);
    // An address of -1 means that the native connection has been freed.
    if (address == -1) {
      return;
    }
    Future<QuicConnectionPathStats> statsFuture = channel.collectPathStats(0);
    if (!statsFuture.isSuccess()) {
      return;
    }
    QuicConnectionPathStats pathStats = statsFuture.getNow();
    activePolls += pathStats.recv() > lastReceivedPackets ? 1 : 0;
    lastReceivedPackets = pathStats.recv();
    if (probeStream != NO_STREAM && QuicheCalls.capacity(address, probeStream) < 0) {
      // A negative capacity is an error code: quiche has freed the probe's stream, normally because
      // it was fully acknowledged.
      probeStream = NO_STREAM;
    }
    probeDue |= pathStats.sentBytes() - lastSentBytes > EndpointOptions.MIN_MTU_BYTES;
    lastSentBytes = pathStats.sentBytes();
    if (probeStream != NO_STREAM && probeTimedOut(pathStats)) {
      onBlackHole.run();
      return;
    }
    if (probeStream == NO_STREAM
        && probeDue
        && pathStats.pmtu() > EndpointOptions.MIN_MTU_BYTES
        && System.nanoTime() - probeSentNs >= PROBE_INTERVAL_NS) {
      sendProbe(address, Math.toIntExact(pathStats.pmtu()) - OVERHEAD_BYTES);
    }
    schedulePoll();
  }

  /// Returns whether the outstanding probe has timed out. Only poll intervals in which packets
  /// arrived from the peer count towards the timeout, so a silent peer is not mistaken for a black
  /// hole.
  private boolean probeTimedOut(QuicConnectionPathStats pathStats) {
    long timeoutNs = Math.max(PROBE_TIMEOUT_NS, TIMEOUT_ROUND_TRIPS * pathStats.rtt());
    return System.nanoTime() - probeSentNs >= timeoutNs
        && activePolls >= timeoutNs / POLL_INTERVAL_NS - 1;
  }

  private void sendProbe(long address, int length) {
    if (QuicheCalls.streamsLeft(address) <= 0) {
      return;
    }
    Scratch scratch = Scratch.ofThread();
    scratch.fill(Arrays.copyOf(probeStreamType, length), 0, length);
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
