package org.vexor.packet.xdp;

import java.lang.foreign.MemorySegment;
import java.util.Optional;
import org.vexor.packet.Datagram;
import org.vexor.packet.DatagramHandler;
import org.vexor.packet.PacketPort;

/// Passes datagrams from a port's kernel socket to the port's handler, as if they had arrived
/// through AF_XDP.
///
/// The adapter is also the [Datagram] that the handler sees. It tags the handles of retained
/// frames, so that [XdpEngine#release] can distinguish them from frames of the AF_XDP packet memory
/// (UMEM).
final class SocketHandlerAdapter implements DatagramHandler, Datagram {
  /// The bit that is set in the handle of a retained frame of the socket engine. The handles of
  /// UMEM frames are small non-negative numbers, so they never have it.
  static final long SOCKET_FRAME_TAG = 1L << 62;

  private final DatagramHandler handler;
  private final SocketTrafficMonitor traffic;
  private Optional<XdpPort> xdpPort = Optional.empty();
  private Datagram current = this;

  SocketHandlerAdapter(DatagramHandler handler, SocketTrafficMonitor traffic) {
    this.handler = handler;
    this.traffic = traffic;
  }

  /// Sets the port that is passed to the handler.
  void setPort(XdpPort port) {
    xdpPort = Optional.of(port);
  }

  @Override
  public void onDatagram(PacketPort port, Datagram datagram) {
    current = datagram;
    if (traffic.classify(datagram) && xdpPort.isPresent()) {
      xdpPort.get().asked(datagram);
    }
    handler.onDatagram(xdpPort.isPresent() ? xdpPort.get() : port, this);
  }

  @Override
  public void onPeerRefused(PacketPort port) {
    handler.onPeerRefused(xdpPort.isPresent() ? xdpPort.get() : port);
  }

  @Override
  public long targetHigh() {
    return current.targetHigh();
  }

  @Override
  public long targetLow() {
    return current.targetLow();
  }

  @Override
  public int interfaceIndex() {
    return current.interfaceIndex();
  }

  @Override
  public MemorySegment segment() {
    return current.segment();
  }

  @Override
  public long offset() {
    return current.offset();
  }

  @Override
  public int length() {
    return current.length();
  }

  @Override
  public long sourceHigh() {
    return current.sourceHigh();
  }

  @Override
  public long sourceLow() {
    return current.sourceLow();
  }

  @Override
  public int sourcePort() {
    return current.sourcePort();
  }

  @Override
  public long receivedNs() {
    return current.receivedNs();
  }

  @Override
  public long retain() {
    long frame = current.retain();
    return frame == NOT_RETAINED ? NOT_RETAINED : frame | SOCKET_FRAME_TAG;
  }
}
