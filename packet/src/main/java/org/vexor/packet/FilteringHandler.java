package org.vexor.packet;

/// A handler that rejects datagrams by their first bytes. AF_XDP, which verifies UDP checksums in
/// software, then verifies only those of the accepted datagrams.
public interface FilteringHandler extends DatagramHandler {
  /// Returns whether a datagram is wanted, and counts it if not. The datagram may be corrupted, so
  /// this method must not retain it or pass it on.
  boolean accepts(PacketPort port, Datagram datagram);

  /// Handles the datagram that [#accepts] has just accepted, unless its checksum is wrong.
  void onAccepted(PacketPort port, Datagram datagram);

  @Override
  default void onDatagram(PacketPort port, Datagram datagram) {
    if (accepts(port, datagram)) {
      onAccepted(port, datagram);
    }
  }
}
