package org.vexor.quic.silence;

import io.netty.handler.codec.quic.QuicConnectionAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;

/// The liveness state of one peer. Event loop only.
public final class SilentPeer {
  /// A peer is dead after this many consecutive probes, 2 s in all, cause port unreachable errors.
  /// After a NAT rebinding, a packet from its new port arrives sooner: Vexor's clients send every
  /// 500 ms. Probes are counted instead of time, which also passes while this process is paused.
  private static final int REFUSALS = 9;

  private static final long BETWEEN_REFUSALS_NS = 250_000_000;

  /// The index in the list of [SilenceWatch]; negative after removal.
  int place;

  /// The key in the table of probed peers, while a probe is outstanding.
  Optional<QuicConnectionAddress> id = Optional.empty();

  final Connection connection;
  private final SilenceTimes times;
  private InetSocketAddress address;
  private boolean heard;
  private long heardNs;
  private long askedNs;
  private long pauseNs;
  private boolean asked;

  /// Whether the last probe caused a port unreachable error.
  private boolean refused;

  private int refusals;

  /// The operations that dead peer detection needs on a connection.
  public interface Connection {
    /// Returns the peer's current address.
    InetSocketAddress address();

    /// Returns whether `id` is the destination connection ID of packets to the peer.
    boolean isPeerId(byte[] id);

    /// Returns that connection ID, or empty if only [#isPeerId] is supported.
    default Optional<QuicConnectionAddress> peerId() {
      return Optional.empty();
    }

    /// Sends an ack-eliciting probe.
    void ask();

    /// Closes the connection because the peer is dead.
    void gone(String why);
  }

  SilentPeer(Connection connection, SilenceTimes times, long nowNs) {
    this.connection = connection;
    this.times = times;
    address = connection.address();
    heardNs = nowNs;
    pauseNs = times.first().toNanos();
  }

  boolean hasMoved() {
    return !connection.address().equals(address);
  }

  void follow() {
    address = connection.address();
    refusals = 0;
  }

  /// Records that a packet arrived. One call per read batch is enough.
  public void heard() {
    heard = true;
    refusals = 0;
  }

  void look(long nowNs) {
    if (heard) {
      heard = false;
      heardNs = nowNs;
      // A mere response to a probe doubles the interval; other traffic resets it.
      pauseNs = asked ? Math.min(2 * pauseNs, times.longest().toNanos()) : times.first().toNanos();
      asked = false;
      return;
    }
    long silentNs = nowNs - heardNs;
    if (asked && silentNs >= times.lost().toNanos()) {
      connection.gone("no response for " + Duration.ofNanos(silentNs).toSeconds() + " s");
    } else if (asked ? refused && nowNs - askedNs >= BETWEEN_REFUSALS_NS : silentNs >= pauseNs) {
      ask(nowNs);
    }
  }

  private void ask(long nowNs) {
    asked = true;
    refused = false;
    askedNs = nowNs;
    connection.ask();
  }

  boolean isAsked() {
    return asked;
  }

  /// Handles a port unreachable error for a packet to this peer.
  void undelivered(InetSocketAddress to) {
    if (asked && !heard && !refused && address.equals(to)) {
      refused = true;
      refusals++;
      if (refusals == REFUSALS) {
        connection.gone("the peer's port is closed");
      }
    }
  }
}
