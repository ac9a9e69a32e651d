package org.vexor.packet.xdp;

import java.lang.foreign.MemorySegment;
import java.util.Optional;
import org.vexor.packet.Datagram;
import org.vexor.packet.DatagramHandler;
import org.vexor.packet.PacketPort;

/// Passes datagrams from a port's kernel socket to the port's handler, as if they had arrived
/// through AF_XDP.
///
/// Retained frames are tagged, so that the engine's `release` can tell them from UMEM frames.
final class KernelSide implements DatagramHandler, Datagram {
  /// Marks the handles of the socket engine's frames. Untagged handles are small and non-negative.
  static final long TAG = 1L << 62;

  private final DatagramHandler handler;
  private final KernelTraffic traffic;
  private Optional<XdpPort> outer = Optional.empty();
  private Datagram inner = this;

  KernelSide(DatagramHandler handler, KernelTraffic traffic) {
    this.handler = handler;
    this.traffic = traffic;
  }

  /// Sets the port that is passed to the handler.
  void show(XdpPort port) {
    outer = Optional.of(port);
  }

  @Override
  public void onDatagram(PacketPort port, Datagram datagram) {
    inner = datagram;
    if (traffic.look(datagram) && outer.isPresent()) {
      outer.get().asked(datagram);
    }
    handler.onDatagram(outer.isPresent() ? outer.get() : port, this);
  }

  @Override
  public void onPeerRefused(PacketPort port) {
    handler.onPeerRefused(outer.isPresent() ? outer.get() : port);
  }

  @Override
  public long targetHigh() {
    return inner.targetHigh();
  }

  @Override
  public long targetLow() {
    return inner.targetLow();
  }

  @Override
  public int interfaceIndex() {
    return inner.interfaceIndex();
  }

  @Override
  public MemorySegment segment() {
    return inner.segment();
  }

  @Override
  public long offset() {
    return inner.offset();
  }

  @Override
  public int length() {
    return inner.length();
  }

  @Override
  public long sourceHigh() {
    return inner.sourceHigh();
  }

  @Override
  public long sourceLow() {
    return inner.sourceLow();
  }

  @Override
  public int sourcePort() {
    return inner.sourcePort();
  }

  @Override
  public long receivedNs() {
    return inner.receivedNs();
  }

  @Override
  public long retain() {
    long frame = inner.retain();
    return frame == NOT_RETAINED ? NOT_RETAINED : frame | TAG;
  }
}
