package org.vexor.quic.direct;

import io.netty.channel.socket.DatagramPacket;
import io.netty.channel.unix.SegmentedDatagramPacket;
import io.netty.handler.codec.quic.QuicChannel;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;

/// Translates the addresses of peers that have migrated, usually because of NAT rebinding. There is
/// one instance per UDP channel. Event loop only.
///
/// When a peer migrates, the packets in flight to its old address are lost. The QUIC library,
/// quiche, detects a loss only when a later packet on the same path is acknowledged, but it sends
/// no more packets on the old path. It would retransmit only one or two packets per timeout, with
/// exponentially growing timeouts, which stalls a download.
///
/// This class therefore makes the two paths look like one, once quiche has validated the new
/// address (RFC 9000 §9.3). The new address is replaced by the initial address in received packets,
/// and the reverse is done in sent packets. Contrary to RFC 9000 §9.4, the congestion window is not
/// reset, but the lost packets reduce it.
public final class MigratedPeers {
  /// Maps the initial address of each migrated peer to its open connections, in order of migration.
  /// Packets that Netty sends are redirected by address, because they do not identify their
  /// connection.
  private final Map<InetSocketAddress, SequencedSet<DirectConnection>> redirects = new HashMap<>();

  /// Records a migration to the address that quiche has validated, if the connection's latest
  /// packet came from there. Otherwise that packet was late or forged, or the peer has moved again,
  /// and quiche alone chooses the path.
  ///
  /// @param validated the address in Netty's event, whose port is byte-swapped before Netty 4.2.22
  public void onMigration(QuicChannel channel, InetSocketAddress validated) {
    if (channel.remoteSocketAddress() instanceof InetSocketAddress latest
        && latest.getAddress().equals(validated.getAddress())
        && (latest.getPort() == validated.getPort()
            || latest.getPort() == Character.reverseBytes((char) validated.getPort()))) {
      redirect(channel, latest);
    }
  }

  private void redirect(QuicChannel channel, InetSocketAddress currentAddress) {
    DirectConnection direct = channel.attr(DirectConnection.KEY).get();
    if (direct != null && !currentAddress.equals(direct.initialAddress())) {
      direct.setMigratedAddress(currentAddress);
      SequencedSet<DirectConnection> connections =
          redirects.computeIfAbsent(direct.initialAddress(), _ -> new LinkedHashSet<>());
      boolean isNew = !connections.contains(direct);
      connections.addLast(direct);
      if (isNew) {
        var _ = channel.closeFuture().addListener(_ -> remove(direct));
      }
    }
  }

  private void remove(DirectConnection closed) {
    SequencedSet<DirectConnection> connections = redirects.get(closed.initialAddress());
    if (connections != null && connections.remove(closed) && connections.isEmpty()) {
      redirects.remove(closed.initialAddress());
    }
  }

  /// Returns a peer's current address, or its last one after the connection has closed.
  /// Thread-safe.
  ///
  /// @param initialAddress the peer's address during the handshake
  public static InetSocketAddress placeOf(QuicChannel channel, InetSocketAddress initialAddress) {
    DirectConnection direct = channel.attr(DirectConnection.KEY).get();
    if (direct != null && direct.migratedAddress().isPresent()) {
      return direct.migratedAddress().get();
    }
    return channel.remoteSocketAddress() instanceof InetSocketAddress currentAddress
        ? currentAddress
        : initialAddress;
  }

  /// Records that a packet has arrived from `sender`. If that is the initial address of a migrated
  /// peer, the address is in use again, so packets to it are no longer redirected.
  public void onPacket(InetSocketAddress sender) {
    if (!redirects.isEmpty()) {
      redirects.remove(sender);
    }
  }

  /// Redirects an outgoing packet that is addressed to a migrated peer's initial address. Returns a
  /// new packet that takes ownership of the content, or `message` itself if no redirect applies.
  public Object forward(Object message) {
    if (redirects.isEmpty() || !(message instanceof DatagramPacket packet)) {
      return message;
    }
    SequencedSet<DirectConnection> connections = redirects.get(packet.recipient());
    if (connections == null) {
      return message;
    }
    InetSocketAddress currentAddress = connections.getLast().wireAddress(packet.recipient());
    return packet instanceof SegmentedDatagramPacket segmented
        ? new SegmentedDatagramPacket(
            segmented.content(), segmented.segmentSize(), currentAddress, segmented.sender())
        : new DatagramPacket(packet.content(), currentAddress, packet.sender());
  }
}
