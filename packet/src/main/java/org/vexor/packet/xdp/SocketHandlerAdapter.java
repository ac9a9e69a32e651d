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
  /// UMEM frames never have it.
  static final long SOCKET_FRAME_TAG = 1L << 62;

  private final DatagramHandler handler;
  private final SocketTrafficMonitor trafficMonitor;
  private Optional<XdpPort> xdpPort = Optional.empty();

  /// The socket engine's datagram that is being delivered. The initial value is only a non-null
  /// placeholder.
  private Datagram currentDatagram = this;

  SocketHandlerAdapter(DatagramHandler handler, SocketTrafficMonitor trafficMonitor) {
    this.handler = handler;
    this.trafficMonitor = trafficMonitor;
  }

  /// Sets the port that is passed to the handler.
  void setPort(XdpPort port) {
    xdpPort = Optional.of(port);
  }

  @Override
  public void onDatagram(PacketPort port, Datagram datagram) {
    currentDatagram = datagram;
    boolean isTargetLocal = trafficMonitor.classify(datagram);
    if (isTargetLocal && xdpPort.isPresent()) {
      xdpPort.get().rememberReplyAddress(datagram);
    }
    handler.onDatagram(xdpPort.isPresent() ? xdpPort.get() : port, this);
  }

  @Override
  public void onPeerRefused(PacketPort port) {
    handler.onPeerRefused(xdpPort.isPresent() ? xdpPort.get() : port);
  }

  @Override
  public long targetHigh() {
    return currentDatagram.targetHigh();
  }

  @Override
  public long targetLow() {
    return currentDatagram.targetLow();
  }

  @Override
  public int interfaceIndex() {
    return currentDatagram.interfaceIndex();
  }

  @Override
  public MemorySegment segment() {
    return currentDatagram.segment();
  }

  @Override
  public long offset() {
    return currentDatagram.offset();
  }

  @Override
  public int length() {
    return currentDatagram.length();
  }

  @Override
  public long sourceHigh() {
    return currentDatagram.sourceHigh();
  }

  @Override
  public long sourceLow() {
    return currentDatagram.sourceLow();
  }

  @Override
  public int sourcePort() {
    return currentDatagram.sourcePort();
  }

  @Override
  public long receivedNs() {
    return currentDatagram.receivedNs();
  }

  @Override
  public long retain() {
    long frame = currentDatagram.retain();
    return frame == NOT_RETAINED ? NOT_RETAINED : frame | SOCKET_FRAME_TAG;
  }
}
