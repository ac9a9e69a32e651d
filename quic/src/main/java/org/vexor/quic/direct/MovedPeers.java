package org.vexor.quic.direct;

import io.netty.channel.socket.DatagramPacket;
import io.netty.channel.unix.SegmentedDatagramPacket;
import io.netty.handler.codec.quic.QuicChannel;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;

/// Handles peers whose address has changed, usually by NAT rebinding. One per UDP channel; event
/// loop only.
///
/// Packets in flight to the old address are lost. quiche detects loss only from later acknowledged
/// packets on the same path, where it sends no more. It would retransmit one or two packets per
/// exponentially growing timeout, which stalls a download. So once quiche has validated the new
/// address (RFC 9000 §9.3), the two paths are merged: the new address is translated to the initial
/// one on receipt, and back on sending. Contrary to §9.4, the congestion window is not reset; the
/// losses reduce it.
public final class MovedPeers {
  /// Maps initial to current addresses for packets sent by Netty, which do not identify their
  /// connection.
  private final Map<InetSocketAddress, InetSocketAddress> redirects = new HashMap<>();

  /// Called when quiche has validated the source of the peer's last packet. The address is read
  /// from the channel, because Netty's event has a byte-swapped port before 4.2.22.
  public void moved(QuicChannel peer) {
    DirectConnection direct = peer.attr(DirectConnection.KEY).get();
    if (direct != null
        && peer.remoteSocketAddress() instanceof InetSocketAddress now
        && !now.equals(direct.initialAddress())) {
      direct.moved(now);
      if (redirects.put(direct.initialAddress(), now) == null) {
        var _ = peer.closeFuture().addListener(_ -> redirects.remove(direct.initialAddress()));
      }
    }
  }

  /// Returns a peer's current address, or its last one after the connection has closed.
  /// Thread-safe.
  ///
  /// @param first the peer's address during the handshake
  public static InetSocketAddress placeOf(QuicChannel peer, InetSocketAddress first) {
    DirectConnection direct = peer.attr(DirectConnection.KEY).get();
    if (direct != null && direct.movedTo().isPresent()) {
      return direct.movedTo().get();
    }
    return peer.remoteSocketAddress() instanceof InetSocketAddress now ? now : first;
  }

  /// Stops redirecting packets for an address that is in use again.
  public void heard(InetSocketAddress from) {
    if (!redirects.isEmpty()) {
      redirects.remove(from);
    }
  }

  /// Returns `message`, or a packet to the peer's new address that takes over its content.
  public Object forward(Object message) {
    if (redirects.isEmpty() || !(message instanceof DatagramPacket packet)) {
      return message;
    }
    InetSocketAddress now = redirects.get(packet.recipient());
    if (now == null) {
      return message;
    }
    return packet instanceof SegmentedDatagramPacket segmented
        ? new SegmentedDatagramPacket(
            segmented.content(), segmented.segmentSize(), now, segmented.sender())
        : new DatagramPacket(packet.content(), now, packet.sender());
  }
}
