package org.vexor.quic.direct;

import io.netty.channel.socket.DatagramPacket;
import io.netty.channel.unix.SegmentedDatagramPacket;
import io.netty.handler.codec.quic.QuicChannel;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;

/// Peers whose address changed: a router gave them another port, or got another address itself. One
/// for each UDP channel, on its event loop.
///
/// All that was under way to the old address is lost. quiche finds losses by what it sent later on
/// the same path and was acknowledged, but it sends nothing more there: it repeats a packet or two
/// a timeout, each timeout twice as long as the last, and a download stands still. So as soon as
/// quiche has proved that the peer is at its new address (RFC 9000 §9.3), the two paths are made
/// one again: packets from the new address pass for packets from the first one, and packets to that
/// one go to the new. The congestion window is then not reset (§9.4 asks for it); what was lost
/// makes it smaller.
public final class MovedPeers {
  /// Where packets go that Netty sends, which does not say for which connection.
  private final Map<InetSocketAddress, InetSocketAddress> places = new HashMap<>();

  /// quiche has proved that a peer is where its last packet came from. (Before 4.2.22 the port in
  /// Netty's event is byte-swapped.)
  public void moved(QuicChannel peer) {
    DirectConnection direct = peer.attr(DirectConnection.KEY).get();
    if (direct != null
        && peer.remoteSocketAddress() instanceof InetSocketAddress now
        && !now.equals(direct.first())) {
      direct.moved(now);
      if (places.put(direct.first(), now) == null) {
        var _ = peer.closeFuture().addListener(_ -> places.remove(direct.first()));
      }
    }
  }

  /// Where a peer is; where it was last when the connection is over. Any thread.
  ///
  /// @param first where the connection began
  public static InetSocketAddress placeOf(QuicChannel peer, InetSocketAddress first) {
    DirectConnection direct = peer.attr(DirectConnection.KEY).get();
    if (direct != null && direct.movedTo().isPresent()) {
      return direct.movedTo().get();
    }
    return peer.remoteSocketAddress() instanceof InetSocketAddress now ? now : first;
  }

  /// A packet came from this address: whoever is there now, what goes there is theirs.
  public void heard(InetSocketAddress from) {
    if (!places.isEmpty()) {
      places.remove(from);
    }
  }

  /// What to send instead of this; it has the content.
  public Object forward(Object message) {
    if (places.isEmpty() || !(message instanceof DatagramPacket packet)) {
      return message;
    }
    InetSocketAddress now = places.get(packet.recipient());
    if (now == null) {
      return message;
    }
    return packet instanceof SegmentedDatagramPacket joined
        ? new SegmentedDatagramPacket(joined.content(), joined.segmentSize(), now, joined.sender())
        : new DatagramPacket(packet.content(), now, packet.sender());
  }
}
