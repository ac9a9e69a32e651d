package org.vexor.quic.silence;

import io.netty.handler.codec.quic.QuicConnectionAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;

/// One watched peer. On its connection's event loop.
public final class SilentPeer {
  /// Questions in a row that find a peer's port closed until it is gone, and the time between them:
  /// 2 s. One that a router gave another port is heard from there before that, also over a long
  /// way: Vexor's own clients send something every 500 ms. Questions count, not time, which also
  /// passes while this side stands still.
  private static final int REFUSALS = 9;

  private static final long BETWEEN_REFUSALS_NS = 250_000_000;

  /// Where it is in the watch's list; negative when it is no longer.
  int place;

  /// Under which the watch knows it, while it is asked.
  Optional<QuicConnectionAddress> id = Optional.empty();

  final Connection connection;
  private final SilenceTimes times;
  private InetSocketAddress address;
  private boolean heard;
  private long heardNs;
  private long askedNs;
  private long pauseNs;
  private boolean asked;

  /// The last question was.
  private boolean refused;

  private int refusals;

  /// What is known of a connection, and done to it.
  public interface Connection {
    /// The peer's address now.
    InetSocketAddress address();

    /// Whether this is the id that the peer chose and packets to it begin with.
    boolean isPeerId(byte[] id);

    /// That id; empty when only [#isPeerId] can tell.
    default Optional<QuicConnectionAddress> peerId() {
      return Optional.empty();
    }

    /// Makes the peer acknowledge something.
    void ask();

    /// It is gone.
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

  /// A packet came. Once a turn is enough.
  public void heard() {
    heard = true;
    refusals = 0;
  }

  void look(long nowNs) {
    if (heard) {
      heard = false;
      heardNs = nowNs;
      // The first that comes after a question is the answer; what comes unasked is life.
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

  /// A packet for it found no open port.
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
