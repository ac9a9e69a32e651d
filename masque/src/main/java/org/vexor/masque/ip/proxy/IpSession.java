package org.vexor.masque.ip.proxy;

import io.netty.buffer.ByteBuf;
import io.netty.util.NetUtil;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.vexor.masque.http.FieldLines;
import org.vexor.masque.http.FlowCounters;
import org.vexor.masque.http.FlowEnd;
import org.vexor.masque.http.ResponseHead;
import org.vexor.masque.http.ServerStream;
import org.vexor.masque.http.StreamError;
import org.vexor.masque.http.StreamListener;
import org.vexor.masque.http.TunnelId;
import org.vexor.masque.ip.AssignedAddress;
import org.vexor.masque.ip.IpCapsule;
import org.vexor.masque.ip.IpFlow;
import org.vexor.masque.ip.IpFlowHandler;
import org.vexor.masque.ip.IpRange;
import org.vexor.masque.ip.IpRules;
import org.vexor.masque.ip.IpScope;
import org.vexor.masque.ip.Ipv6MtuCheck;
import org.vexor.masque.ip.port.PacketQueue;
import org.vexor.masque.proxy.policy.Network;
import org.vexor.masque.proxy.request.Refusal;
import org.vexor.masque.proxy.request.RefusalReason;
import org.vexor.masque.proxy.resolve.Resolution;
import org.vexor.masque.proxy.tunnel.Session;
import org.vexor.packet.Endpoint;

/// The proxy's side of one CONNECT-IP request (RFC 9484): its lease, routes and capsules. Confined
/// to the stream's event loop unless noted.
final class IpSession implements IpFlowHandler {
  /// How long the client must have sent no packet on a tunnel before another tunnel of the same
  /// client may take over its address.
  private static final long TAKEOVER_IDLE_NS = 1_000_000_000;

  private final ConnectIpHandler connectIpHandler;
  private final ServerStream stream;

  /// The proxy's protocol-independent state for this request, through which it is granted, refused
  /// and logged.
  private final Session session;

  private final String owner;
  private final Optional<TunnelId> tunnelId;
  private final AtomicLong lastReceivedNs = new AtomicLong(System.nanoTime());
  private final IpFlow flow;
  private final IpForwarder forwarder;
  private final PacketQueue queueToClient;
  private final Ipv6MtuCheck ipv6MtuTracker;
  private Optional<IpPool.Lease> lease = Optional.empty();
  private List<IpRange> routes = List.of();
  private boolean isClosed;

  IpSession(
      ConnectIpHandler connectIpHandler,
      ServerStream stream,
      Session session,
      Optional<TunnelId> tunnelId) {
    this.tunnelId = tunnelId;
    this.connectIpHandler = connectIpHandler;
    this.stream = stream;
    this.session = session;
    owner = session.owner();
    flow = new IpFlow(stream, this, new FlowCounters());
    forwarder = new IpForwarder(connectIpHandler, flow, session);
    ipv6MtuTracker =
        new Ipv6MtuCheck(
            flow.packets(), connectIpHandler.service().pathMtuTimeout(), this::onMtuChanged);
    queueToClient =
        new PacketQueue(
            stream.eventLoop(), forwarder, connectIpHandler.counters().drops(IpDrop.QUEUE_FULL));
  }

  StreamListener listener() {
    return flow;
  }

  /// Starts accepting datagrams. Packets that arrive before the request is granted are dropped.
  void open() {
    if (!isClosed) {
      flow.packets().open();
    }
  }

  /// Grants or refuses the request, once the scope's host name (if any) has been resolved.
  ///
  /// @param answer the DNS result for the scope's host name; ignored if the scope has none
  void onResolved(IpScope scope, Resolution answer) {
    if (isClosed) {
      return;
    }
    List<Network> hostAddresses = ConnectIpHandler.resolvedNetworks(answer);
    if (scope.host().isPresent() && hostAddresses.isEmpty()) {
      refuse(Refusal.of(RefusalReason.DNS_ERROR, "the target's host name does not resolve"));
      return;
    }
    routes = scope.of(connectIpHandler.service().routes(), hostAddresses);
    if (routes.isEmpty()) {
      refuse(
          Refusal.of(
              RefusalReason.PROHIBITED, "the proxy has no route within the requested scope"));
      return;
    }
    lease = connectIpHandler.assign(this);
    if (lease.isEmpty()) {
      refuse(
          connectIpHandler.isAtQuota(owner)
              ? Refusal.of(
                  RefusalReason.TOO_MANY_TUNNELS_OF_CLIENT, "per-client address limit reached")
              : Refusal.of(
                  RefusalReason.TOO_MANY_TUNNELS, "the proxy's address pool is exhausted"));
      return;
    }
    connectIpHandler.counters().opened.increment();
    session.granted();
    stream.respond(ResponseHead.tunnel(FieldLines.EMPTY), false);
    advertise();
    ipv6MtuTracker.pathChanged();
  }

  private void refuse(Refusal refusal) {
    session.refuse(refusal);
    flow.packets().close();
  }

  /// Sends the client its current addresses and routes.
  private void advertise() {
    sendAddressAssign(List.of());
    flow.send(IpCapsule.RouteAdvertisement.of(forwarder.rules().routes()));
  }

  /// Updates the forwarder's rules, and sends an ADDRESS_ASSIGN capsule with all of the client's
  /// addresses.
  ///
  /// @param answers the entries that respond to an ADDRESS_REQUEST; empty for an unsolicited
  ///   assignment
  private void sendAddressAssign(List<AssignedAddress> answers) {
    forwarder.setRules(rules());
    var all = new ArrayList<>(answers);
    forwarder.rules().sources().stream()
        .filter(each -> answers.stream().noneMatch(entry -> entry.network().equals(each)))
        .forEach(each -> all.add(new AssignedAddress(0, each)));
    flow.send(new IpCapsule.AddressAssign(all));
  }

  /// Returns the session's leased addresses and routes, without IPv6 if the MTU is too small for
  /// it.
  private IpRules rules() {
    var all = new IpRules(lease.map(IpPool.Lease::addresses).orElse(List.of()), routes);
    return ipv6MtuTracker.isMtuSufficient() ? all : all.withoutIpv6();
  }

  private static boolean isIpv4(Network network) {
    return Endpoint.isIpv4(network.high(), network.low());
  }

  @Override
  public void maxPayloadChanged() {
    ipv6MtuTracker.pathChanged();
  }

  /// Withdraws or restores IPv6 according to the MTU. An IPv6-only tunnel whose MTU is too small is
  /// aborted.
  private void onMtuChanged() {
    if (rules().sources().isEmpty()) {
      flow.packets()
          .abort(StreamError.CONNECT, "the tunnel MTU is below the 1280 bytes that IPv6 needs");
    } else if (!rules().equals(forwarder.rules())) {
      advertise();
    }
  }

  @Override
  public void capsule(IpCapsule capsule) {
    // ADDRESS_ASSIGN and ROUTE_ADVERTISEMENT capsules from the client are ignored, because the
    // client is treated as a single host or a NAT.
    if (capsule instanceof IpCapsule.AddressRequest request && lease.isPresent()) {
      List<AssignedAddress> requested = request.addresses();
      // The lease can change only until the first packet is forwarded. The access log records only
      // the final lease, so all forwarded traffic must have used that lease.
      requested.stream()
          .filter(each -> !each.isNone() && !forwarder.hasForwarded())
          .flatMap(each -> connectIpHandler.changeLease(lease.get(), each.network(), this).stream())
          .findFirst()
          .ifPresent(other -> lease = Optional.of(other));
      var answers = new ArrayList<AssignedAddress>();
      requested.forEach(each -> answers.add(answer(each, answers)));
      sendAddressAssign(answers);
    }
  }

  /// Returns the response to one requested address, which is the client's leased address of the
  /// same IP version. The request is rejected if the client has no such address, or if
  /// `earlierResponses` already contains it.
  private AssignedAddress answer(
      AssignedAddress requested, List<AssignedAddress> earlierResponses) {
    return rules().sources().stream()
        .filter(each -> isIpv4(each) == isIpv4(requested.network()))
        .filter(each -> earlierResponses.stream().noneMatch(other -> other.network().equals(each)))
        .findFirst()
        .map(each -> new AssignedAddress(requested.requestId(), each))
        .orElseGet(requested::refused);
  }

  @Override
  public void payload(ByteBuf packet) {
    long nowNs = System.nanoTime();
    lastReceivedNs.lazySet(nowNs);
    forwarder.onClientPacket(packet, nowNs);
  }

  @Override
  public void payloadsRead() {
    connectIpHandler.service().port().flush();
    flow.packets().flush();
  }

  /// Queues a packet for the client. Thread-safe.
  void deliver(ByteBuf packet) {
    queueToClient.add(packet);
  }

  @Override
  public void expired() {
    connectIpHandler.counters().drops(IpDrop.QUEUE_FULL).increment();
  }

  @Override
  public void ended(FlowEnd end) {
    isClosed = true;
    connectIpHandler.service().port().flush();
    queueToClient.close();
    lease.ifPresent(
        currentLease -> {
          connectIpHandler.release(currentLease, this);
          session.assigned(
              currentLease.addresses().stream()
                  .map(each -> NetUtil.toAddressString(Endpoint.address(each.high(), each.low())))
                  .toList());
          connectIpHandler.counters().closed.increment();
        });
    FlowCounters counters = flow.packets().counters();
    session.end(end.toString(), counters.receivedBytes(), counters.sentBytes());
  }

  /// Returns the client's authenticated name or, on a proxy without authentication, its IP address.
  /// Thread-safe.
  String owner() {
    return owner;
  }

  /// Whether this request reopens the tunnel of `other`. Thread-safe.
  boolean replaces(IpSession other) {
    return tunnelId.isPresent() && tunnelId.equals(other.tunnelId) && owner.equals(other.owner);
  }

  /// Whether the client has sent no packet for [#TAKEOVER_IDLE_NS]. Thread-safe.
  boolean isIdle() {
    return System.nanoTime() - lastReceivedNs.get() >= TAKEOVER_IDLE_NS;
  }

  /// Closes the tunnel because another one took over its address. Thread-safe.
  void onReplaced() {
    stream
        .eventLoop()
        .execute(() -> flow.packets().abort(StreamError.CANCELLED, "replaced by a new tunnel"));
  }
}
