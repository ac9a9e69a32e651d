package org.vexor.quic.liveness;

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

/// Dead peer detection for the connections of one datagram channel. It polls each peer's
/// [SilentPeer] state, which probes the peer if it is silent, and matches ICMP errors to peers.
/// Event loop only.
public final class DeadPeerDetector {
  /// The interval at which peers are polled, and so the resolution of their timeouts.
  private static final long POLL_INTERVAL_MS = 125;

  private final LongSupplier clockNs;

  /// The monitored peers. Each peer stores its index in this list, so that removal takes constant
  /// time.
  private final List<SilentPeer> peers = new ArrayList<>();

  /// The peers with an outstanding probe, by the peer's connection ID. The address is unsuitable as
  /// a key, because thousands of connections may share an address, and an ICMP error concerns only
  /// one of them.
  private final Map<QuicConnectionAddress, SilentPeer> probedPeers = new HashMap<>();

  private Optional<Future<?>> pollTask = Optional.empty();

  public DeadPeerDetector(LongSupplier clockNs) {
    this.clockNs = clockNs;
  }

  /// Starts monitoring a peer until [#remove] is called. The peer's silence is measured from now.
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
    peer.connectionId.ifPresent(id -> probedPeers.remove(id, peer));
    peer.connectionId = Optional.empty();
  }

  /// Lets each peer send a probe or time out, and updates the table of probed peers.
  void poll() {
    long nowNs = clockNs.getAsLong();
    // Iterate backwards, because polling may remove a peer. Its position is then filled by the last
    // peer, which has already been visited.
    for (int i = peers.size() - 1; i >= 0; i--) {
      SilentPeer peer = peers.get(i);
      if (peer.hasAddressChanged()) {
        peer.updateAddress();
      }
      peer.poll(nowNs);
      if (!peer.isProbing()) {
        removeProbe(peer);
      } else if (peer.connectionId.isEmpty() && peer.index >= 0) {
        peer.connectionId = peer.connection.peerId();
        peer.connectionId.ifPresent(id -> probedPeers.put(id, peer));
      }
    }
  }

  /// Handles an ICMP port unreachable error for a packet that this channel sent.
  ///
  /// @param destination the packet's destination
  /// @param quoted the start of the packet, as quoted in the ICMP error
  public void undelivered(InetSocketAddress destination, ByteBuffer quoted) {
    Map<QuicConnectionAddress, byte[]> ids = QuotedIds.of(quoted);
    for (QuicConnectionAddress id : ids.keySet()) {
      SilentPeer peer = probedPeers.get(id);
      if (peer != null) {
        peer.onPortUnreachable(destination);
        return;
      }
    }
    // Otherwise, check the probed peers whose connection ID is not in the table.
    for (int i = peers.size() - 1; i >= 0; i--) {
      SilentPeer peer = peers.get(i);
      if (peer.isProbing()
          && peer.connectionId.isEmpty()
          && ids.values().stream().anyMatch(peer.connection::isPeerId)) {
        peer.onPortUnreachable(destination);
      }
    }
  }
}
