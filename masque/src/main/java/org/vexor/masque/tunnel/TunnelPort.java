package org.vexor.masque.tunnel;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.vexor.packet.DatagramHandler;
import org.vexor.packet.DropReason;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.TrafficCounters;
import org.vexor.packet.frame.FrameDatagram;
import org.vexor.packet.frame.RingPort;
import org.vexor.packet.frame.SendRing;

/// A port of a [TunnelEngine], which sends each datagram through the tunnel to its destination. The
/// port number is meaningful only within the engine; no socket is bound to it.
final class TunnelPort extends RingPort {
  private final TunnelEngine engine;
  private final Endpoint local;
  private final DatagramHandler handler;
  private final TunnelTable tunnels = new TunnelTable();

  /// A reusable view of the send ring's memory, from which each datagram is copied into a Netty
  /// buffer.
  private final ByteBuffer sendRingView;

  private Optional<Endpoint> connectedPeer = Optional.empty();

  TunnelPort(
      TunnelEngine engine,
      EngineOptions options,
      Endpoint local,
      DatagramHandler handler,
      TrafficCounters counters) {
    super(SendRing.allocate(options, counters), counters, options.maxPayloadBytes());
    this.engine = engine;
    this.local = local;
    this.handler = handler;
    this.sendRingView = ring().segment().asByteBuffer();
  }

  @Override
  public Endpoint localEndpoint() {
    return local;
  }

  TunnelTable tunnels() {
    return tunnels;
  }

  @Override
  public int flush() {
    SendRing ring = ring();
    int sent = 0;
    while (ring.size() > 0) {
      int slot = ring.slot(0);
      PortTunnel portTunnel = tunnel(ring.high(slot), ring.low(slot), ring.port(slot));
      if (portTunnel != null
          && portTunnel.tunnel().maxPayloadBytes() > 0
          && !portTunnel.tunnel().isWritable()) {
        // The tunnel is open but its queue is full, so the remaining datagrams wait for the next
        // flush.
        return sent;
      }
      if (portTunnel != null && send(portTunnel, slot)) {
        sent++;
      } else if (portTunnel == null) {
        counters().dropped(DropReason.SEND_REFUSED, 1);
      }
      ring.pop(1);
    }
    return sent;
  }

  /// Returns the tunnel to a destination, opening it if necessary, or null if it cannot be opened.
  /// `high` and `low` are the upper and lower 64 bits of the destination's address.
  private @Nullable PortTunnel tunnel(long high, long low, int port) {
    PortTunnel existing = tunnels.get(high, low, port);
    return existing != null ? existing : engine.openTunnel(this, high, low, port);
  }

  /// Passes the datagram in this slot of the send ring to the tunnel. Returns false and counts a
  /// drop if the datagram is too large or the tunnel rejects it.
  private boolean send(PortTunnel portTunnel, int slot) {
    int length = ring().length(slot);
    int maxBytes = portTunnel.tunnel().maxPayloadBytes();
    if (maxBytes > 0 && length > maxBytes) {
      counters().dropped(DropReason.SEND_TOO_LARGE, 1);
      return false;
    }
    int offset = Math.toIntExact(ring().offset(slot));
    ByteBuf payload = ByteBufAllocator.DEFAULT.directBuffer(length);
    sendRingView.limit(offset + length).position(offset);
    payload.writeBytes(sendRingView);
    sendRingView.clear();
    portTunnel.markUsed(engine.nowNs());
    if (!portTunnel.tunnel().send(payload)) {
      counters().dropped(DropReason.SEND_REFUSED, 1);
      return false;
    }
    counters().sent(length);
    return true;
  }

  /// Sets the datagram's source and delivers it, unless the port is connected to another peer.
  void received(PortTunnel sourceTunnel, FrameDatagram datagram) {
    boolean isOtherPeer =
        connectedPeer.isPresent()
            && !sourceTunnel.hasDestination(
                connectedPeer.get().high(), connectedPeer.get().low(), connectedPeer.get().port());
    if (!isOtherPeer) {
      counters().received(datagram.length());
      datagram.source(sourceTunnel.high(), sourceTunnel.low(), sourceTunnel.port());
      handler.onDatagram(this, datagram);
    }
  }

  /// Called when the proxy has refused a tunnel of this port. Notifies the handler if the port is
  /// connected to that tunnel's destination.
  void refused(PortTunnel tunnel) {
    if (connectedPeer.isPresent()
        && tunnel.hasDestination(
            connectedPeer.get().high(), connectedPeer.get().low(), connectedPeer.get().port())) {
      handler.onPeerRefused(this);
    }
  }

  @Override
  public boolean connect(Endpoint peer) {
    connectedPeer = Optional.of(peer);
    return true;
  }

  @Override
  public void disconnect() {
    connectedPeer = Optional.empty();
  }

  @Override
  protected void release() {
    engine.closed(this);
  }
}
