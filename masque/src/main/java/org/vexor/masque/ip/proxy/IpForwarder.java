package org.vexor.masque.ip.proxy;

import io.netty.buffer.ByteBuf;
import java.util.Optional;
import java.util.function.Consumer;
import org.vexor.masque.http.UdpFlow;
import org.vexor.masque.ip.IpFlow;
import org.vexor.masque.ip.IpRules;
import org.vexor.masque.ip.packet.ErrorLimit;
import org.vexor.masque.ip.packet.IcmpError;
import org.vexor.masque.ip.packet.IpHeader;
import org.vexor.masque.ip.packet.Ipv4Fragmenter;
import org.vexor.masque.ip.packet.LinkEcho;
import org.vexor.masque.ip.port.PacketQueue;
import org.vexor.masque.proxy.policy.Network;
import org.vexor.masque.proxy.request.ProxySettings;
import org.vexor.masque.proxy.request.TunnelProtocol;
import org.vexor.masque.proxy.tunnel.PeerFilter;
import org.vexor.masque.proxy.tunnel.Session;
import org.vexor.packet.Endpoint;

/// Filters and forwards the packets of one IP tunnel in both directions, and generates ICMP errors.
/// Confined to the stream's event loop.
final class IpForwarder implements PacketQueue.Consumer {
  private static final int TCP = 6;
  private static final int UDP = 17;

  /// The size of the source and destination ports, with which both TCP and UDP headers begin.
  private static final int PORT_FIELDS_BYTES = 4;

  /// The number of access control decisions to cache.
  private static final int ACCESS_CACHE_SIZE = 256;

  private final ConnectIpHandler connectIpHandler;
  private final IpFlow flow;
  private final Session session;

  /// The parsed header of the packet that is currently being processed.
  private final IpHeader header = new IpHeader();

  private final PeerFilter filter;
  private final Consumer<ByteBuf> fragmentSender = this::sendToClient;
  private final ErrorLimit icmpRateLimit = new ErrorLimit(System.nanoTime());
  private IpRules rules = IpRules.NONE;
  private boolean forwarded;

  IpForwarder(ConnectIpHandler connectIpHandler, IpFlow flow, Session session) {
    this.connectIpHandler = connectIpHandler;
    this.flow = flow;
    this.session = session;
    filter = new PeerFilter(session, ACCESS_CACHE_SIZE);
  }

  /// Sets the client's assigned addresses and the routes advertised to it.
  void setRules(IpRules newRules) {
    rules = newRules;
  }

  IpRules rules() {
    return rules;
  }

  /// Handles a packet from the client.
  void onClientPacket(ByteBuf packet, long nowNs) {
    if (!header.read(packet)) {
      drop(IpDrop.MALFORMED);
    } else if (LinkEcho.isRequest(packet, header)) {
      sendEchoReply(packet, nowNs);
    } else {
      switch (rules.check(header)) {
        case BAD_SOURCE ->
            dropWithIcmpError(packet, IpDrop.BAD_SOURCE, IcmpError.BAD_SOURCE, nowNs);
        case NO_ROUTE -> dropWithIcmpError(packet, IpDrop.NO_ROUTE, IcmpError.NO_ROUTE, nowNs);
        case ALLOWED -> {
          if (!isIcmpToProxy() && !passesAccessControl(packet, nowNs)) {
            dropWithIcmpError(packet, IpDrop.PROHIBITED, IcmpError.PROHIBITED, nowNs);
          } else if (!filter.maySend(header.targetHigh(), header.targetLow())) {
            drop(IpDrop.UNANSWERED);
          } else if (!session.withinRate(packet.readableBytes())) {
            drop(IpDrop.RATE);
          } else {
            forward(packet, nowNs);
          }
        }
      }
    }
  }

  /// Returns whether any packet from the client has been forwarded.
  boolean hasForwarded() {
    return forwarded;
  }

  /// Returns whether the current packet's protocol is enabled, and access control allows its
  /// destination address and port.
  private boolean passesAccessControl(ByteBuf packet, long nowNs) {
    if (!isTransportEnabled() || header.hasTruncatedHeaders()) {
      return false;
    }
    int port = 0;
    if (header.isLaterFragment()) {
      port = PeerFilter.FRAGMENT;
    } else if (header.protocol() == TCP || header.protocol() == UDP) {
      if (packet.readableBytes() < header.payloadOffset() + PORT_FIELDS_BYTES) {
        return false; // A tiny fragment could hide its port from the filter (RFC 1858).
      }
      port = packet.getUnsignedShort(packet.readerIndex() + header.payloadOffset() + Short.BYTES);
    }
    return filter.allows(header.targetHigh(), header.targetLow(), port, nowNs);
  }

  /// Returns whether the packet's protocol is enabled. If the proxy is restricted to TCP or to UDP,
  /// it forwards only that protocol and ICMP. Otherwise it forwards all protocols.
  private boolean isTransportEnabled() {
    ProxySettings settings = session.settings();
    return switch (header.protocol()) {
      case TCP -> settings.isEnabled(TunnelProtocol.TCP);
      case UDP -> settings.isEnabled(TunnelProtocol.UDP);
      default ->
          header.isIcmp()
              || (settings.isEnabled(TunnelProtocol.TCP) && settings.isEnabled(TunnelProtocol.UDP));
    };
  }

  private void drop(IpDrop reason) {
    connectIpHandler.counters().drops(reason).increment();
  }

  /// Returns whether the current packet is ICMP addressed to the proxy's own address in the tunnel.
  /// Clients may ping that address regardless of access control.
  private boolean isIcmpToProxy() {
    return header.isIcmp()
        && connectIpHandler.service().pool().proxyAddresses().stream()
            .anyMatch(address -> address.contains(header.targetHigh(), header.targetLow()));
  }

  /// Forwards a packet from the client. If its destination is an address that the pool leases, it
  /// goes directly to the tunnel that holds that address. Otherwise it goes to the egress port,
  /// which is the proxy's interface to the outside network.
  private void forward(ByteBuf packet, long nowNs) {
    forwarded = true;
    connectIpHandler.counters().fromClients.increment();
    connectIpHandler.counters().fromClientsBytes.add(packet.readableBytes());
    if (connectIpHandler.service().pool().number(header.targetHigh(), header.targetLow()) == 0) {
      connectIpHandler.service().port().write(packet); // The kernel decrements the hop limit.
    } else if (header.hopLimit() <= 1) {
      dropWithIcmpError(packet, IpDrop.HOP_LIMIT, IcmpError.HOP_LIMIT, nowNs);
    } else {
      header.decrementHopLimit(packet);
      if (!connectIpHandler.deliver(packet, header)) {
        drop(IpDrop.NOBODY);
      }
    }
  }

  /// Returns the proxy's own tunnel address for the IP version of the current packet, or empty if
  /// it has none.
  private Optional<Network> proxyAddress() {
    return connectIpHandler.service().pool().proxyAddresses().stream()
        .filter(address -> Endpoint.isIpv4(address.high(), address.low()) == header.isIpv4())
        .findFirst();
  }

  private void sendEchoReply(ByteBuf packet, long nowNs) {
    Optional<Network> proxyAddress = proxyAddress();
    if (proxyAddress.isPresent() && icmpRateLimit.tryAcquire(nowNs)) {
      sendReplyAndRelease(
          LinkEcho.answer(
              packet.alloc(), packet, header, proxyAddress.get().high(), proxyAddress.get().low()));
    }
  }

  private void sendReplyAndRelease(ByteBuf reply) {
    UdpFlow.Sent _ = flow.packets().send(reply);
    boolean _ = reply.release();
  }

  /// Drops a packet from the client. If an ICMP error is permitted and within the rate limit, it is
  /// sent to the client from the proxy's tunnel address.
  private void dropWithIcmpError(ByteBuf packet, IpDrop drop, IcmpError error, long nowNs) {
    drop(drop);
    Optional<Network> proxyAddress = proxyAddress();
    if (proxyAddress.isPresent()
        && IcmpError.isAllowed(packet, header)
        && icmpRateLimit.tryAcquire(nowNs)) {
      sendReplyAndRelease(
          error.buildPacket(
              packet.alloc(),
              packet,
              header,
              proxyAddress.get().high(),
              proxyAddress.get().low(),
              0));
    }
  }

  /// Drops a packet that exceeds the tunnel's MTU, and sends ICMP Packet Too Big to its sender. The
  /// error's source is the client's address, because the kernel would reject an inbound packet that
  /// has the proxy's own address as its source.
  private void sendTooBig(ByteBuf packet) {
    drop(IpDrop.TOO_BIG);
    if (IcmpError.isAllowed(packet, header) && icmpRateLimit.tryAcquire(System.nanoTime())) {
      ByteBuf reply =
          IcmpError.TOO_BIG.buildPacket(
              packet.alloc(),
              packet,
              header,
              header.targetHigh(),
              header.targetLow(),
              flow.packets().maxPayloadBytes());
      connectIpHandler.service().port().send(reply);
      boolean _ = reply.release();
    }
  }

  /// Filters a packet that is addressed to the client, and sends it through the tunnel.
  @Override
  public void packet(ByteBuf packet) {
    if (!flow.packets().isOpen() || !header.read(packet)) {
      return;
    }
    if (!rules.admits(header)) {
      drop(IpDrop.NO_ROUTE);
      return;
    }
    filter.received(header.sourceHigh(), header.sourceLow());
    if (!isTransportEnabled()) {
      drop(IpDrop.PROHIBITED);
    } else if (!session.withinRate(packet.readableBytes())) {
      drop(IpDrop.RATE);
    } else if (!Ipv4Fragmenter.split(
        packet, header, flow.packets().maxPayloadBytes(), fragmentSender)) {
      sendToClient(packet);
    }
  }

  private void sendToClient(ByteBuf packet) {
    int length = packet.readableBytes();
    UdpFlow.Sent result = flow.packets().send(packet);
    if (result == UdpFlow.Sent.QUEUED) {
      connectIpHandler.counters().toClients.increment();
      connectIpHandler.counters().toClientsBytes.add(length);
    } else if (result == UdpFlow.Sent.TOO_LARGE) {
      packet.readerIndex(packet.writerIndex() - length);
      sendTooBig(packet);
    } else {
      drop(IpDrop.QUEUE_FULL);
    }
  }

  @Override
  public void packetsRead() {
    flow.packets().flush();
  }
}
