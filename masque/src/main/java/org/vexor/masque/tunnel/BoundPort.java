package org.vexor.masque.tunnel;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.nio.ByteBuffer;
import java.util.List;
import org.vexor.masque.bind.PeerHeader;
import org.vexor.masque.client.UdpTunnel;
import org.vexor.packet.DatagramHandler;
import org.vexor.packet.DropReason;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.TrafficCounters;
import org.vexor.packet.frame.FrameDatagram;
import org.vexor.packet.frame.RingPort;
import org.vexor.packet.frame.SendRing;

/// A port of a [BoundEngine]. It sends and receives through one bound UDP tunnel, which holds a
/// public port on the proxy.
final class BoundPort extends RingPort {
  private final BoundEngine engine;
  private final long id;
  private final UdpTunnel tunnel;
  private final DatagramHandler handler;

  /// A reusable view of the send ring's memory, from which each datagram is copied into a Netty
  /// buffer.
  private final ByteBuffer sendRingView;

  private volatile Endpoint lastPublicAddress;

  /// Creates a port.
  ///
  /// @param id identifies the tunnel's payloads in the engine's receive queue
  /// @param tunnel a tunnel that is already open
  BoundPort(
      BoundEngine engine,
      EngineOptions options,
      long id,
      UdpTunnel tunnel,
      DatagramHandler handler,
      TrafficCounters counters) {
    super(SendRing.allocate(options, counters), counters, options.maxPayloadBytes());
    this.engine = engine;
    this.id = id;
    this.tunnel = tunnel;
    this.handler = handler;
    this.sendRingView = ring().segment().asByteBuffer();
    this.lastPublicAddress = tunnel.publicAddresses().getFirst();
  }

  long id() {
    return id;
  }

  UdpTunnel tunnel() {
    return tunnel;
  }

  /// Returns the public address on the proxy. While the tunnel is down, returns the last known
  /// address.
  @Override
  public Endpoint localEndpoint() {
    List<Endpoint> addresses = tunnel.publicAddresses();
    if (!addresses.isEmpty()) {
      lastPublicAddress = addresses.getFirst();
    }
    return lastPublicAddress;
  }

  /// Counts a received datagram and passes it to the port's handler.
  void received(FrameDatagram datagram) {
    counters().received(datagram.length());
    handler.onDatagram(this, datagram);
  }

  @Override
  public int flush() {
    SendRing ring = ring();
    int sent = 0;
    while (ring.size() > 0) {
      if (tunnel.maxPayloadBytes() > 0 && !tunnel.isWritable()) {
        // The tunnel is open but its queue is full, so the remaining datagrams wait for the next
        // flush.
        return sent;
      }
      if (send(ring.slot(0))) {
        sent++;
      }
      ring.pop(1);
    }
    return sent;
  }

  /// Passes the datagram in this slot of the send ring to the tunnel, preceded by its destination
  /// address. Returns false and counts a drop if the datagram is too large or the tunnel rejects
  /// it.
  private boolean send(int slot) {
    SendRing ring = ring();
    int length = ring.length(slot);
    long high = ring.high(slot);
    long low = ring.low(slot);
    int totalBytes = PeerHeader.bytes(high, low) + length;
    int maxBytes = tunnel.maxPayloadBytes();
    if (maxBytes > 0 && totalBytes > maxBytes) {
      counters().dropped(DropReason.SEND_TOO_LARGE, 1);
      return false;
    }
    int offset = Math.toIntExact(ring.offset(slot));
    ByteBuf packet = ByteBufAllocator.DEFAULT.directBuffer(totalBytes);
    PeerHeader.write(packet, high, low, ring.port(slot));
    sendRingView.limit(offset + length).position(offset);
    packet.writeBytes(sendRingView);
    sendRingView.clear();
    if (!tunnel.send(packet)) {
      counters().dropped(DropReason.SEND_REFUSED, 1);
      return false;
    }
    counters().sent(length);
    return true;
  }

  @Override
  protected void release() {
    tunnel.close();
    engine.closed(this);
  }
}
