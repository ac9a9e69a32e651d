package org.vexor.masque.ip.client;

import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.vexor.masque.client.Listeners;
import org.vexor.masque.client.MovableRequest;
import org.vexor.masque.client.Reopenable;
import org.vexor.masque.http.FlowCounters;
import org.vexor.masque.http.FlowEnd;
import org.vexor.masque.http.RequestFailure;
import org.vexor.masque.http.RequestStream;
import org.vexor.masque.http.ResponseHead;
import org.vexor.masque.http.StreamError;
import org.vexor.masque.http.StreamListener;
import org.vexor.masque.http.UdpFlow;
import org.vexor.masque.ip.AssignedAddress;
import org.vexor.masque.ip.IpCapsule;
import org.vexor.masque.ip.IpFlow;
import org.vexor.masque.ip.IpFlowHandler;
import org.vexor.masque.ip.IpRules;
import org.vexor.masque.ip.Ipv6MtuCheck;
import org.vexor.masque.ip.packet.ErrorLimit;
import org.vexor.masque.ip.packet.IcmpError;
import org.vexor.masque.ip.packet.IpHeader;
import org.vexor.masque.ip.packet.Ipv4Fragmenter;
import org.vexor.masque.ip.packet.LinkEcho;
import org.vexor.masque.ip.port.IpPort;
import org.vexor.masque.ip.port.PacketQueue;
import org.vexor.masque.proxy.policy.Network;
import org.vexor.packet.Endpoint;

/// One CONNECT-IP request of an [IpTunnel], which creates a new instance for each reconnection. It
/// negotiates addresses and routes with the proxy, and relays packets between the request stream
/// and the local [IpPort]. Confined to the stream's event loop unless noted.
final class IpLink implements MovableRequest, IpFlowHandler, PacketQueue.Consumer {
  /// The packet size that every IPv4 host must accept (RFC 791 §3.1).
  private static final int MIN_IPV4_MTU = 576;

  /// The largest MTU that is reported to the listener, which is that of Ethernet.
  private static final int MAX_MTU = 1_500;

  /// How long to wait for an ADDRESS_ASSIGN capsule. The client waits this long before it requests
  /// an arbitrary address, because most proxies assign addresses unprompted, and the connect-ip-go
  /// 0.1.0 proxy fails when it receives an ADDRESS_REQUEST.
  private static final long ASSIGNMENT_WAIT_MS = 500;

  /// Requests for an arbitrary IPv4 address and an arbitrary IPv6 address, with request IDs 1 and
  /// 2.
  private static final List<AssignedAddress> ANY_ADDRESS_REQUESTS =
      List.of(
          new AssignedAddress(1, Network.parse("0.0.0.0/32")),
          new AssignedAddress(2, Network.parse("::/128")));

  private final IpTunnel tunnel;
  private final IpPort port;
  private final IpTunnelListener listener;
  private final Reopenable.Outcome outcome;
  private final IpHeader header = new IpHeader();
  private final Consumer<ByteBuf> fragmentSender = this::send;
  private final ErrorLimit icmpRateLimit = new ErrorLimit(System.nanoTime());
  private volatile Optional<PacketQueue> outboundQueue = Optional.empty();
  private volatile Optional<IpFlow> flow = Optional.empty();
  private Optional<Ipv6MtuCheck> ipv6MtuTracker = Optional.empty();

  /// All addresses that the proxy assigned and all routes that it advertised.
  private IpRules advertisedRules = IpRules.NONE;

  /// The rules in effect. They equal `advertisedRules`, except that IPv6 is removed if the MTU is
  /// too small for it.
  private IpRules rules = IpRules.NONE;

  /// Addresses that the proxy assigned, but that are not applied yet because the client has
  /// requested its previous addresses instead.
  private List<Network> offeredAddresses = List.of();

  /// Whether the proxy has assigned any address on this stream.
  private boolean wasAssigned;

  /// Whether a configuration has been reported to the listener.
  private boolean isConfigured;

  IpLink(IpTunnel tunnel, IpPort port, IpTunnelListener listener, Reopenable.Outcome outcome) {
    this.outcome = outcome;
    this.tunnel = tunnel;
    this.port = port;
    this.listener = listener;
  }

  @Override
  public StreamListener response(RequestStream stream, ResponseHead head) {
    var newFlow = new IpFlow(stream, this, new FlowCounters(tunnel.flowCounters()));
    flow = Optional.of(newFlow);
    if (!head.isSuccess() || head.capsuleProtocolError().isPresent()) {
      outcome.refused(head);
      newFlow.packets().abort(StreamError.CANCELLED, "refused");
      return newFlow;
    }
    outboundQueue = Optional.of(new PacketQueue(stream.eventLoop(), this, tunnel.dropped));
    outcome.opened();
    tunnel.onOpen(this);
    newFlow.packets().open();
    var ipv6 = new Ipv6MtuCheck(newFlow.packets(), Ipv6MtuCheck.PATH_MTU_TIMEOUT, this::configure);
    ipv6MtuTracker = Optional.of(ipv6);
    ipv6.pathChanged();
    var _ =
        stream
            .eventLoop()
            .schedule(
                this::requestAddressesIfUnassigned, ASSIGNMENT_WAIT_MS, TimeUnit.MILLISECONDS);
    return newFlow;
  }

  @Override
  public void failed(RequestFailure failure) {
    outcome.failed(failure);
  }

  private void requestAddressesIfUnassigned() {
    if (advertisedRules.sources().isEmpty() && offeredAddresses.isEmpty()) {
      flow.ifPresent(each -> each.send(new IpCapsule.AddressRequest(ANY_ADDRESS_REQUESTS)));
    }
  }

  /// Requests the addresses that the tunnel had before it reconnected, so that the host's open
  /// connections survive. If the proxy does not respond in time, `offeredAddresses` are applied
  /// instead.
  private void requestPreviousAddresses(List<Network> previousAddresses) {
    var requests = new ArrayList<AssignedAddress>();
    previousAddresses.forEach(
        each ->
            requests.add(
                new AssignedAddress(ANY_ADDRESS_REQUESTS.size() + requests.size() + 1, each)));
    flow.ifPresent(
        each -> {
          each.send(new IpCapsule.AddressRequest(requests));
          var _ =
              each.packets().stream()
                  .eventLoop()
                  .schedule(this::applyOfferedAddresses, ASSIGNMENT_WAIT_MS, TimeUnit.MILLISECONDS);
        });
  }

  private void applyOfferedAddresses() {
    if (!offeredAddresses.isEmpty() && isOpen()) {
      assigned(offeredAddresses);
    }
  }

  /// Puts the addresses that the proxy assigned into effect.
  private void assigned(List<Network> addresses) {
    offeredAddresses = List.of();
    advertisedRules = advertisedRules.withSources(addresses);
    configure();
  }

  @Override
  public void capsule(IpCapsule capsule) {
    switch (capsule) {
      case IpCapsule.AddressAssign assigned -> {
        List<Network> newAddresses =
            assigned.addresses().stream()
                .filter(each -> !each.isNone())
                .map(AssignedAddress::network)
                .distinct()
                .toList();
        List<Network> previousAddresses =
            wasAssigned || newAddresses.isEmpty() ? List.of() : tunnel.takePreviousAddresses();
        wasAssigned |= !newAddresses.isEmpty();
        if (newAddresses.containsAll(previousAddresses)) {
          assigned(newAddresses);
        } else {
          offeredAddresses = newAddresses;
          requestPreviousAddresses(previousAddresses);
        }
      }
      case IpCapsule.RouteAdvertisement advertised -> {
        advertisedRules = advertisedRules.withRoutes(advertised.ranges());
        configure();
      }
      case IpCapsule.AddressRequest request ->
          // Reject the request, because a client assigns no addresses to the proxy.
          flow.ifPresent(
              each ->
                  each.send(
                      new IpCapsule.AddressAssign(
                          request.addresses().stream().map(AssignedAddress::refused).toList())));
    }
  }

  /// Recomputes the rules in effect, and reports the configuration to the listener. Reporting
  /// starts once there are both addresses and routes.
  private void configure() {
    rules =
        ipv6MtuTracker.isEmpty() || ipv6MtuTracker.get().isMtuSufficient()
            ? advertisedRules
            : advertisedRules.withoutIpv6();
    isConfigured |= !rules.sources().isEmpty() && !rules.routes().isEmpty();
    if (isConfigured) {
      tunnel.onConfigured(advertisedRules.sources());
      var configuration = new IpConfiguration(rules.sources(), rules.routes(), mtu());
      Listeners.call(() -> listener.configured(configuration));
    }
  }

  private int mtu() {
    int maxPayloadBytes =
        flow.map(each -> each.packets().maxPayloadBytes()).orElse(Ipv6MtuCheck.MIN_MTU_BYTES);
    boolean ipv6 =
        rules.sources().stream().anyMatch(each -> !Endpoint.isIpv4(each.high(), each.low()));
    return Math.clamp(maxPayloadBytes, ipv6 ? Ipv6MtuCheck.MIN_MTU_BYTES : MIN_IPV4_MTU, MAX_MTU);
  }

  @Override
  public void maxPayloadChanged() {
    ipv6MtuTracker.ifPresent(Ipv6MtuCheck::pathChanged);
    configure();
  }

  /// Handles a packet from the proxy.
  @Override
  public void payload(ByteBuf packet) {
    if (!header.read(packet)) {
      tunnel.dropped.increment();
      return;
    }
    if (rules.admits(header)) {
      tunnel.packetsIn.increment();
      port.write(packet);
    } else if (LinkEcho.isRequest(packet, header)) {
      rules.sources().stream()
          .filter(each -> !Endpoint.isIpv4(each.high(), each.low()))
          .findFirst()
          .ifPresent(localAddress -> sendEchoReply(packet, localAddress));
    } else {
      tunnel.dropped.increment();
    }
  }

  @Override
  public void payloadsRead() {
    port.flush();
  }

  private void sendEchoReply(ByteBuf packet, Network localAddress) {
    if (flow.isPresent() && icmpRateLimit.tryAcquire(System.nanoTime())) {
      ByteBuf reply =
          LinkEcho.answer(packet.alloc(), packet, header, localAddress.high(), localAddress.low());
      UdpFlow.Sent _ = flow.get().packets().send(reply);
      flow.get().packets().flush();
      boolean _ = reply.release();
    }
  }

  /// Queues a packet from the local host for sending to the proxy. Called on the thread that reads
  /// the [IpPort].
  void onHostPacket(ByteBuf packet) {
    outboundQueue.ifPresent(queue -> queue.add(packet));
  }

  /// Handles a packet from the local host, after it has passed through the outbound queue.
  @Override
  public void packet(ByteBuf packet) {
    if (flow.isEmpty() || !header.read(packet)) {
      tunnel.dropped.increment();
      return;
    }
    switch (rules.check(header)) {
      case BAD_SOURCE -> sendIcmpError(packet, IcmpError.BAD_SOURCE, 0);
      case NO_ROUTE -> sendIcmpError(packet, IcmpError.NO_ROUTE, 0);
      case ALLOWED -> {
        if (!Ipv4Fragmenter.split(
            packet, header, flow.get().packets().maxPayloadBytes(), fragmentSender)) {
          send(packet);
        }
      }
    }
  }

  private void send(ByteBuf packet) {
    int start = packet.readerIndex();
    UdpFlow packets = flow.orElseThrow().packets();
    switch (packets.send(packet)) {
      case QUEUED -> tunnel.packetsOut.increment();
      case TOO_LARGE ->
          sendIcmpError(packet.readerIndex(start), IcmpError.TOO_BIG, packets.maxPayloadBytes());
      case QUEUE_FULL, CLOSED -> tunnel.dropped.increment();
    }
  }

  /// Drops a packet from the host, and sends the host an ICMP error if one is permitted. The
  /// error's source is the packet's destination address, because the client has no router address
  /// of its own.
  private void sendIcmpError(ByteBuf packet, IcmpError error, int mtu) {
    tunnel.dropped.increment();
    // No error is sent until the proxy has configured the tunnel, because it would break the host's
    // connections needlessly.
    if (isConfigured
        && IcmpError.isAllowed(packet, header)
        && icmpRateLimit.tryAcquire(System.nanoTime())) {
      ByteBuf reply =
          error.buildPacket(
              packet.alloc(), packet, header, header.targetHigh(), header.targetLow(), mtu);
      port.send(reply);
      boolean _ = reply.release();
    }
  }

  @Override
  public void expired() {
    tunnel.dropped.increment();
  }

  @Override
  public void packetsRead() {
    flow.ifPresent(each -> each.packets().flush());
  }

  @Override
  public void ended(FlowEnd end) {
    if (outboundQueue.isPresent()) {
      port.flush();
      outboundQueue.get().close();
      outboundQueue = Optional.empty();
      tunnel.onEnded();
      outcome.lost(end);
    }
  }

  @Override
  public boolean isOpen() {
    return flow.isPresent() && flow.get().packets().isOpen();
  }

  /// Aborts the stream, so that the tunnel is opened again on a new connection.
  @Override
  public void move(String reason) {
    runOnEventLoop(packets -> packets.abort(StreamError.CANCELLED, reason));
  }

  /// Closes the stream cleanly. Thread-safe.
  void close() {
    runOnEventLoop(UdpFlow::close);
  }

  private void runOnEventLoop(Consumer<UdpFlow> task) {
    flow.ifPresent(
        each -> each.packets().stream().eventLoop().execute(() -> task.accept(each.packets())));
  }
}
