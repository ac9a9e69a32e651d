package org.vexor.quic.silence;

import io.netty.channel.EventLoop;
import io.netty.handler.codec.quic.QuicConnectionAddress;
import io.netty.util.concurrent.Future;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// Dead peer detection for the connections of one datagram channel. Event loop only.
public final class SilenceWatch {
  /// The resolution of silence measurements.
  private static final long POLL_INTERVAL_MS = 50;

  private final LongSupplier clockNs;

  /// Each peer stores its index, so that removal takes constant time.
  private final List<SilentPeer> peers = new ArrayList<>();

  /// The peers with an outstanding probe, by destination connection ID. Thousands may share an
  /// address, and each ICMP error concerns only one.
  private final Map<QuicConnectionAddress, SilentPeer> probed = new HashMap<>();

  private Optional<Future<?>> pollTask = Optional.empty();

  public SilenceWatch(LongSupplier clockNs) {
    this.clockNs = clockNs;
  }

  /// Starts monitoring a peer, counting its silence from now, until [#remove].
  ///
  /// @param loop the channel's event loop
  public SilentPeer add(EventLoop loop, SilentPeer.Connection connection, SilenceTimes times) {
    var peer = new SilentPeer(connection, times, clockNs.getAsLong());
    peer.index = peers.size();
    peers.add(peer);
    if (pollTask.isEmpty()) {
      pollTask =
          Optional.of(
              loop.scheduleWithFixedDelay(
                  this::poll, POLL_INTERVAL_MS, POLL_INTERVAL_MS, TimeUnit.MILLISECONDS));
    }
    return peer;
  }

  /// Stops monitoring a peer whose connection has closed.
  public void remove(SilentPeer peer) {
    if (peer.index < 0) {
      return;
    }
    SilentPeer last = peers.removeLast();
    if (!last.equals(peer)) {
      last.index = peer.index;
      peers.set(last.index, last);
    }
    peer.index = -1;
    removeProbe(peer);
    if (peers.isEmpty() && pollTask.isPresent()) {
      pollTask.get().cancel(false);
      pollTask = Optional.empty();
    }
  }

  private void removeProbe(SilentPeer peer) {
    peer.id.ifPresent(id -> probed.remove(id, peer));
    peer.id = Optional.empty();
  }

  void poll() {
    long nowNs = clockNs.getAsLong();
    // Iterate backwards: a peer that is removed meanwhile is replaced by one already visited.
    for (int i = peers.size() - 1; i >= 0; i--) {
      SilentPeer peer = peers.get(i);
      if (peer.hasMoved()) {
        peer.updateAddress();
      }
      peer.poll(nowNs);
      if (!peer.isProbing()) {
        removeProbe(peer);
      } else if (peer.id.isEmpty() && peer.index >= 0) {
        peer.id = peer.connection.peerId();
        peer.id.ifPresent(id -> probed.put(id, peer));
      }
    }
  }

  /// Handles an ICMP port unreachable error for a packet of this channel.
  ///
  /// @param to the packet's destination
  /// @param quoted the start of the packet
  public void undelivered(InetSocketAddress to, ByteBuffer quoted) {
    Map<QuicConnectionAddress, byte[]> ids = QuotedIds.of(quoted);
    for (QuicConnectionAddress id : ids.keySet()) {
      SilentPeer peer = probed.get(id);
      if (peer != null) {
        peer.undelivered(to);
        return;
      }
    }
    for (int i = peers.size() - 1; i >= 0; i--) {
      SilentPeer peer = peers.get(i);
      if (peer.isProbing()
          && peer.id.isEmpty()
          && ids.values().stream().anyMatch(peer.connection::isPeerId)) {
        peer.undelivered(to);
      }
    }
  }
}
