package org.vexor.masque.ip.proxy;

import io.netty.buffer.ByteBuf;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.vexor.masque.http.NoopStreamListener;
import org.vexor.masque.http.RequestHead;
import org.vexor.masque.http.ServerStream;
import org.vexor.masque.http.StreamListener;
import org.vexor.masque.http.TunnelId;
import org.vexor.masque.ip.IpScope;
import org.vexor.masque.ip.packet.IpHeader;
import org.vexor.masque.proxy.policy.Network;
import org.vexor.masque.proxy.request.Refusal;
import org.vexor.masque.proxy.request.RefusalReason;
import org.vexor.masque.proxy.resolve.HostResolver;
import org.vexor.masque.proxy.resolve.Resolution;
import org.vexor.masque.proxy.tunnel.Session;
import org.vexor.masque.proxy.tunnel.TunnelKind;
import org.vexor.masque.proxy.tunnel.TunnelService;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineThread;

/// The proxy's CONNECT-IP service. It accepts requests, leases addresses to clients, and routes
/// each inbound packet to the tunnel that holds its destination address. Thread-safe.
public final class ConnectIpHandler implements TunnelService, AutoCloseable {
  private final IpService service;
  private final HostResolver resolver;
  private final IpCounters counters = new IpCounters();
  private final Map<String, Integer> leaseCountByClient = new HashMap<>();

  /// The session that holds each lease, indexed by lease number (see [IpPool]). An address that the
  /// pool does not lease has the number 0, so the entry at index 0 is always empty.
  private final AtomicReferenceArray<Optional<IpSession>> sessions;

  /// Creates the service. Call [#start] before it handles requests.
  ///
  /// @param resolver resolves the target of a request whose scope is a host name
  public ConnectIpHandler(IpService service, HostResolver resolver) {
    this.service = service;
    this.resolver = resolver;
    sessions = new AtomicReferenceArray<>(service.pool().tableSize());
    for (int i = 0; i < sessions.length(); i++) {
      sessions.setPlain(i, Optional.empty());
    }
  }

  /// Starts reading packets from the egress port, [IpService#port]. Call it once.
  ///
  /// @param engineThread the packet engine thread on which all tunnels run, if they share one
  public void start(Optional<EngineThread> engineThread) {
    var header = new IpHeader();
    service.port().start(packet -> onEgressPacket(packet, header), engineThread);
  }

  /// Returns whether this service handles the request, which it does for CONNECT-IP.
  @Override
  public boolean takes(RequestHead head) {
    return head.isConnectIp();
  }

  @Override
  public TunnelKind kind() {
    return TunnelKind.IP;
  }

  @Override
  public StreamListener open(ServerStream stream, RequestHead head, Session session) {
    Optional<IpScope> scope = scope(head.path());
    if (scope.isEmpty()) {
      stream.refuseDatagrams();
      session.refuse(
          Refusal.of(RefusalReason.BAD_REQUEST, "the path does not match the CONNECT-IP template"));
      return NoopStreamListener.STREAM;
    }
    session.target(scope.get().values().getOrDefault("target", "*"));
    var ipSession = new IpSession(this, stream, session, TunnelId.of(head.fields()));
    // Run in a separate task, because the stream gets its listener only when this method returns.
    stream
        .eventLoop()
        .execute(() -> openAndResolve(ipSession, stream, scope.get(), session.owner()));
    return ipSession.listener();
  }

  private Optional<IpScope> scope(String path) {
    return service.templates().stream()
        .flatMap(template -> template.match(path).stream())
        .findFirst()
        .flatMap(IpScope::of);
  }

  private void openAndResolve(
      IpSession session, ServerStream stream, IpScope scope, String client) {
    session.open();
    // Without a host name there is nothing to resolve, and Busy is an unused placeholder.
    CompletionStage<Resolution> resolved =
        scope
            .host()
            .map(host -> resolver.resolve(host, client))
            .orElseGet(() -> CompletableFuture.completedFuture(new Resolution.Busy()));
    var _ =
        resolved.thenAccept(
            resolution -> stream.eventLoop().execute(() -> session.onResolved(scope, resolution)));
  }

  /// Returns the resolved addresses as single-address networks, or an empty list if resolution
  /// failed.
  static List<Network> resolvedNetworks(Resolution resolution) {
    return resolution instanceof Resolution.Addresses resolved
        ? resolved.addresses().stream()
            .map(each -> Endpoint.of(each, 0))
            .map(each -> new Network(each.high(), each.low(), 128))
            .toList()
        : List.of();
  }

  /// Routes a packet from the egress port to its tunnel. Called on the thread that reads the port.
  private void onEgressPacket(ByteBuf packet, IpHeader header) {
    if (!header.read(packet)) {
      counters.drops(IpDrop.MALFORMED).increment();
    } else if (!deliver(packet, header)) {
      counters.drops(IpDrop.NOBODY).increment();
    }
  }

  /// Passes a packet to the tunnel that holds its destination address.
  ///
  /// @return false if no tunnel holds that address
  boolean deliver(ByteBuf packet, IpHeader header) {
    int leaseNumber = service.pool().number(header.targetHigh(), header.targetLow());
    Optional<IpSession> session = sessions.get(leaseNumber);
    session.ifPresent(each -> each.deliver(packet));
    return session.isPresent();
  }

  /// Returns whether a client already holds as many leases as one client may hold.
  synchronized boolean isAtQuota(String client) {
    return leaseCountByClient.getOrDefault(client, 0) >= service.pool().perClient();
  }

  /// Leases addresses to a session. Returns empty if the pool or the client's quota is exhausted.
  synchronized Optional<IpPool.Lease> assign(IpSession session) {
    String owner = session.owner();
    Optional<IpPool.Lease> lease =
        takeOver(session)
            .or(() -> isAtQuota(owner) ? Optional.empty() : service.pool().lease(owner));
    if (lease.isPresent()) {
      sessions.set(lease.get().number(), Optional.of(session));
      leaseCountByClient.merge(owner, 1, Integer::sum);
    }
    return lease;
  }

  /// Closes the session that `session` replaces, if there is one, and returns its lease.
  private Optional<IpPool.Lease> takeOver(IpSession session) {
    if (leaseCountByClient.containsKey(session.owner())) {
      for (int number = 0; number < sessions.length(); number++) {
        Optional<IpSession> holder = sessions.get(number);
        if (holder.isPresent() && session.replaces(holder.get())) {
          holder.get().onReplaced();
          return Optional.of(service.pool().leaseAt(number));
        }
      }
    }
    return Optional.empty();
  }

  /// Changes a session's lease to the address that the client requests. The address must either be
  /// available to this client, or be held by an idle session of the same client, which is then
  /// closed. The latter happens when the client has reconnected from another network.
  ///
  /// @return the new lease, or empty if the session keeps its current lease
  synchronized Optional<IpPool.Lease> changeLease(
      IpPool.Lease currentLease, Network requested, IpSession session) {
    int leaseNumber = service.pool().number(requested.high(), requested.low());
    if (leaseNumber == currentLease.number() || !holds(session, currentLease)) {
      return Optional.empty();
    }
    Optional<IpSession> idleSession =
        sessions
            .get(leaseNumber)
            .filter(holder -> holder.owner().equals(session.owner()) && holder.isIdle());
    Optional<IpPool.Lease> lease =
        idleSession.isPresent()
            ? Optional.of(service.pool().leaseAt(leaseNumber))
            : service.pool().lease(session.owner(), requested.high(), requested.low());
    if (lease.isPresent()) {
      sessions.set(leaseNumber, Optional.of(session));
      sessions.set(currentLease.number(), Optional.empty());
      service.pool().discard(currentLease);
      idleSession.ifPresent(IpSession::onReplaced);
    }
    return lease;
  }

  private boolean holds(IpSession session, IpPool.Lease lease) {
    return sessions.get(lease.number()).equals(Optional.of(session));
  }

  /// Ends a session's lease. The addresses return to the pool unless another session has taken them
  /// over.
  synchronized void release(IpPool.Lease lease, IpSession session) {
    leaseCountByClient.computeIfPresent(
        session.owner(), (_, count) -> count == 1 ? null : count - 1);
    if (holds(session, lease)) {
      sessions.set(lease.number(), Optional.empty());
      service.pool().release(lease, session.owner());
    }
  }

  /// The service's configuration.
  public IpService service() {
    return service;
  }

  public IpCounters counters() {
    return counters;
  }

  /// Closes the egress port. It does not close the tunnels, which end when their connections close.
  @Override
  public void close() {
    service.port().close();
  }
}
