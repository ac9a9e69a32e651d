package org.vexor.masque.bind.proxy;

import io.netty.channel.EventLoop;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.vexor.masque.bind.BoundRequest;
import org.vexor.masque.http.RequestHead;
import org.vexor.masque.http.ServerStream;
import org.vexor.masque.http.StreamListener;
import org.vexor.masque.http.Unheard;
import org.vexor.masque.proxy.outbound.PublicPort;
import org.vexor.masque.proxy.outbound.TargetSockets;
import org.vexor.masque.proxy.request.Gatekeeper;
import org.vexor.masque.proxy.request.Refusal;
import org.vexor.masque.proxy.request.RefusalReason;
import org.vexor.masque.proxy.tunnel.AccessLog;
import org.vexor.masque.proxy.tunnel.Admission;
import org.vexor.masque.proxy.tunnel.Client;
import org.vexor.masque.proxy.tunnel.Session;
import org.vexor.masque.proxy.tunnel.TunnelKind;
import org.vexor.masque.proxy.tunnel.TunnelService;
import org.vexor.masque.uri.UriTemplate;
import org.vexor.packet.Endpoint;
import org.vexor.packet.PortException;

/// The proxy's service for bound UDP requests. Thread-safe.
public final class BindDesk implements TunnelService {
  /// Other processes may hold ports of the range.
  private static final int MAX_BIND_ATTEMPTS = 32;

  private final Gatekeeper gate;
  private final TargetSockets sockets;
  private final AddressAllocator addresses;
  private final BindService service;
  private final AtomicInteger nextPort = new AtomicInteger();

  /// The open bound ports, by public and by local address. Clients may always reach each other
  /// through them.
  private final Map<Endpoint, Endpoint> localByPublic = new ConcurrentHashMap<>();

  private final Map<Endpoint, Endpoint> publicByLocal = new ConcurrentHashMap<>();

  public BindDesk(Gatekeeper gate, TargetSockets sockets, BindService service) {
    this.gate = gate;
    this.service = service;
    this.sockets = sockets;
    this.addresses = new AddressAllocator(service.addresses());
  }

  /// Whether a request is for bound UDP with a wildcard target. One that names a target gets an
  /// ordinary tunnel.
  @Override
  public boolean takes(RequestHead head) {
    return BoundRequest.isOne(head)
        && target(head.path()).filter(values -> values.contains(BoundRequest.ANY)).isPresent();
  }

  private Optional<List<String>> target(String path) {
    return gate.settings().templates().stream()
        .flatMap(template -> template.match(path).stream())
        .findFirst()
        .map(BindDesk::target);
  }

  private static List<String> target(Map<String, String> values) {
    return List.of(
        values.getOrDefault(UriTemplate.TARGET_HOST, ""),
        values.getOrDefault(UriTemplate.TARGET_PORT, ""));
  }

  /// Handles a request without the proxy's metrics and access log.
  ///
  /// @deprecated pass this service to `FrontDesk.requests`
  @Deprecated
  public StreamListener request(ServerStream stream, RequestHead head, Client client) {
    return new Admission(gate, AccessLog.NONE).admit(stream, head, client, this);
  }

  @Override
  public TunnelKind kind() {
    return TunnelKind.BIND;
  }

  @Override
  public StreamListener open(ServerStream stream, RequestHead head, Session session) {
    if (target(head.path()).filter(List.of(BoundRequest.ANY, BoundRequest.ANY)::equals).isEmpty()) {
      stream.refuseDatagrams();
      session.refuse(
          Refusal.of(RefusalReason.BAD_REQUEST, "target host and port must both be * or neither"));
      return Unheard.STREAM;
    }
    var tunnel = new BindSession(this, stream, session);
    // The listener is attached when this returns; the tunnel must not begin earlier.
    stream.eventLoop().execute(tunnel::begin);
    return tunnel.listener();
  }

  /// Opens a free port of the configured range; the stage completes on `loop`.
  CompletionStage<PublicPort> openPort(
      EventLoop loop, InetAddress local, PublicPort.Listener listener) {
    return service.minPort() == 0
        ? sockets.openPublic(loop, Endpoint.of(local, 0), listener)
        : openInRange(loop, local, listener, 1);
  }

  /// Allocates in rotation, so that a closed port does not get a new client while peers still send
  /// to it.
  private CompletionStage<PublicPort> openInRange(
      EventLoop loop, InetAddress local, PublicPort.Listener listener, int attempt) {
    int size = service.maxPort() - service.minPort();
    int first = nextPort.get();
    for (int i = 0; i < size; i++) {
      int offset = (first + i) % size;
      Endpoint bind = Endpoint.of(local, service.minPort() + offset);
      if (!publicByLocal.containsKey(bind)) {
        nextPort.set(offset + 1);
        CompletionStage<PublicPort> opened = sockets.openPublic(loop, bind, listener);
        return attempt == MAX_BIND_ATTEMPTS
            ? opened
            : opened.exceptionallyComposeAsync(
                _ -> openInRange(loop, local, listener, attempt + 1), loop);
      }
    }
    return CompletableFuture.failedStage(
        new PortException(
            "all ports in " + service.minPort() + "-" + service.maxPort() + " are in use",
            "widen --bound-udp-ports"));
  }

  TargetSockets sockets() {
    return sockets;
  }

  AddressAllocator addresses() {
    return addresses;
  }

  void add(Endpoint local, Endpoint advertised) {
    localByPublic.put(advertised, local);
    publicByLocal.put(local, advertised);
  }

  void remove(Endpoint local) {
    localByPublic.remove(publicByLocal.remove(local));
  }

  /// The local form of a client's port given in either form; null for any other peer.
  @Nullable Endpoint localPort(Endpoint peer) {
    return publicByLocal.containsKey(peer) ? peer : localByPublic.get(peer);
  }

  /// The public form of a client's local port; null for any other peer.
  @Nullable Endpoint publicPort(Endpoint peer) {
    return publicByLocal.get(peer);
  }

  /// The number of open bound ports.
  public int ports() {
    return publicByLocal.size();
  }
}
