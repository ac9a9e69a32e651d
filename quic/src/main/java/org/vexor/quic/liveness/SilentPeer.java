package org.vexor.quic.liveness;

import io.netty.handler.codec.quic.QuicConnectionAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;

/// The liveness state of one peer. A peer that has been silent for the probe interval is probed. It
/// is considered dead if it then stays silent until the timeout, or if its port is repeatedly
/// reported as unreachable. Event loop only.
public final class SilentPeer {
  /// The number of consecutive probes that must cause an ICMP port unreachable error before the
  /// peer is considered dead. These probes span 2 s. If the cause is only a NAT rebinding, a packet
  /// from the peer's new port arrives within that time, because Vexor's clients send every 500 ms.
  /// The limit is a count and not a duration, so that a peer is not declared dead merely because
  /// this process was paused.
  private static final int MAX_UNREACHABLE_ERRORS = 9;

  /// A multiple of the poll interval of [DeadPeerDetector], to which it is rounded up.
  private static final long UNREACHABLE_RETRY_NS = 250_000_000;

  /// This peer's index in the list of [DeadPeerDetector], or a negative value after its removal.
  int index;

  /// The peer's connection ID, under which [DeadPeerDetector] finds it while a probe is
  /// outstanding.
  Optional<QuicConnectionAddress> connectionId = Optional.empty();

  final Connection connection;
  private final SilenceTimes times;
  private InetSocketAddress address;

  /// Whether a packet has arrived since the last [#poll].
  private boolean packetReceived;

  private long lastPacketNs;
  private long firstProbeSentNs;
  private long probeSentNs;
  private long probeIntervalNs;

  /// Whether a probe was sent, and [#poll] has seen no packet from the peer since.
  private boolean probing;

  /// Whether the last probe caused a port unreachable error.
  private boolean portUnreachable;

  /// The number of probes that caused a port unreachable error since the peer's last packet or
  /// address change.
  private int unreachableErrors;

  /// The operations that dead peer detection needs on a connection.
  public interface Connection {
    /// Returns the peer's current address.
    InetSocketAddress address();

    /// Returns whether `connectionId` is the destination connection ID of packets to the peer.
    boolean isPeerId(byte[] connectionId);

    /// Returns the destination connection ID of packets to the peer, or empty if the implementation
    /// supports only [#isPeerId].
    default Optional<QuicConnectionAddress> peerId() {
      return Optional.empty();
    }

    /// Sends an ack-eliciting probe.
    void ask();

    /// Closes the connection because the peer is dead.
    void gone(String reason);
  }

  SilentPeer(Connection connection, SilenceTimes times, long nowNs) {
    this.connection = connection;
    this.times = times;
    address = connection.address();
    lastPacketNs = nowNs;
    probeIntervalNs = times.first().toNanos();
  }

  boolean hasAddressChanged() {
    return !connection.address().equals(address);
  }

  void updateAddress() {
    address = connection.address();
    unreachableErrors = 0;
  }

  /// Records that a packet has arrived from the peer. One call per batch of packets is enough.
  public void onPacket() {
    packetReceived = true;
    unreachableErrors = 0;
  }

  /// Sends a probe if one is due, or closes the connection if the peer has timed out.
  void poll(long nowNs) {
    if (packetReceived) {
      packetReceived = false;
      lastPacketNs = nowNs;
      // A packet that arrives while a probe is outstanding counts as the response, and doubles the
      // interval. Any other packet resets the interval.
      probeIntervalNs =
          probing ? Math.min(2 * probeIntervalNs, maxProbeIntervalNs()) : times.first().toNanos();
      probing = false;
      return;
    }
    long silentNs = nowNs - lastPacketNs;
    if (probing
        && silentNs >= times.lost().toNanos()
        && nowNs - firstProbeSentNs >= minResponseTimeNs()) {
      connection.gone("no response for " + Duration.ofNanos(silentNs).toSeconds() + " s");
    } else if (probing
        ? portUnreachable && nowNs - probeSentNs >= UNREACHABLE_RETRY_NS
        : silentNs >= probeIntervalNs) {
      sendProbe(nowNs);
    }
  }

  /// Returns the minimum time that a peer has to answer a probe, even one that was sent late
  /// because this process was paused.
  private long minResponseTimeNs() {
    return times.lost().toNanos() / 2;
  }

  /// Returns the maximum probe interval, reduced so that the response is due within the timeout.
  private long maxProbeIntervalNs() {
    return Math.clamp(
        times.lost().toNanos() - minResponseTimeNs(),
        times.first().toNanos(),
        times.longest().toNanos());
  }

  private void sendProbe(long nowNs) {
    if (!probing) {
      firstProbeSentNs = nowNs;
    }
    probing = true;
    portUnreachable = false;
    probeSentNs = nowNs;
    connection.ask();
  }

  boolean isProbing() {
    return probing;
  }

  /// Handles a port unreachable error for a packet to this peer.
  void onPortUnreachable(InetSocketAddress destination) {
    if (probing && !packetReceived && !portUnreachable && address.equals(destination)) {
      portUnreachable = true;
      unreachableErrors++;
      if (unreachableErrors == MAX_UNREACHABLE_ERRORS) {
        connection.gone("the peer's port is closed");
      }
    }
  }
}
