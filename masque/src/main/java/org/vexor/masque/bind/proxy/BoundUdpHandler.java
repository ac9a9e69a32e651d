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
import org.vexor.base.ClientShare;
import org.vexor.masque.bind.BoundRequest;
import org.vexor.masque.http.NoopStreamListener;
import org.vexor.masque.http.RequestHead;
import org.vexor.masque.http.ServerStream;
import org.vexor.masque.http.StreamListener;
import org.vexor.masque.proxy.outbound.PublicPort;
import org.vexor.masque.proxy.outbound.TargetSockets;
import org.vexor.masque.proxy.request.ProxyAdmission;
import org.vexor.masque.proxy.request.Refusal;
import org.vexor.masque.proxy.request.RefusalReason;
import org.vexor.masque.proxy.tunnel.Session;
import org.vexor.masque.proxy.tunnel.TunnelKind;
import org.vexor.masque.proxy.tunnel.TunnelService;
import org.vexor.masque.uri.UriTemplate;
import org.vexor.packet.Endpoint;
import org.vexor.packet.PortException;

/// The proxy's service for bound UDP requests, with which a client obtains a public UDP port. It
/// allocates the ports and tracks those that are open. Thread-safe.
public final class BoundUdpHandler implements TunnelService {
  /// The maximum number of ports that are tried for one request. Binding can fail because other
  /// processes hold ports of the configured range.
  private static final int MAX_BIND_ATTEMPTS = 32;

  /// A node has up to six ports, and may reconnect before the proxy has closed them.
  private static final int MIN_PORTS_PER_CLIENT = 12;

  private final ProxyAdmission proxyAdmission;
  private final TargetSockets sockets;
  private final AddressAllocator addressAllocator;
  private final BindService config;
  private final AtomicInteger nextPortOffset = new AtomicInteger();

  /// Maps the public address of each open bound port to its local address; `publicByLocal` is the
  /// inverse. Datagrams that clients send to these ports bypass destination access control, so that
  /// clients can always reach each other.
  private final Map<Endpoint, Endpoint> localByPublic = new ConcurrentHashMap<>();

  private final Map<Endpoint, Endpoint> publicByLocal = new ConcurrentHashMap<>();

  public BoundUdpHandler(ProxyAdmission proxyAdmission, TargetSockets sockets, BindService config) {
    this.proxyAdmission = proxyAdmission;
    this.config = config;
    this.sockets = sockets;
    this.addressAllocator = new AddressAllocator(config.addresses());
  }

  /// Returns whether this service handles a request: it must ask for bound UDP, with a wildcard as
  /// its target host or port. A request that names a specific target gets an ordinary UDP tunnel
  /// instead.
  @Override
  public boolean takes(RequestHead head) {
    return BoundRequest.isBindRequest(head)
        && targetHostAndPort(head.path())
            .filter(values -> values.contains(BoundRequest.ANY))
            .isPresent();
  }

  /// Returns the target host and port in `path`, in that order, or empty if the path matches no URI
  /// template.
  private Optional<List<String>> targetHostAndPort(String path) {
    return proxyAdmission.settings().templates().stream()
        .flatMap(template -> template.match(path).stream())
        .findFirst()
        .map(BoundUdpHandler::targetHostAndPort);
  }

  private static List<String> targetHostAndPort(Map<String, String> values) {
    return List.of(
        values.getOrDefault(UriTemplate.TARGET_HOST, ""),
        values.getOrDefault(UriTemplate.TARGET_PORT, ""));
  }

  @Override
  public TunnelKind kind() {
    return TunnelKind.BIND;
  }

  @Override
  public StreamListener open(ServerStream stream, RequestHead head, Session session) {
    if (targetHostAndPort(head.path())
        .filter(List.of(BoundRequest.ANY, BoundRequest.ANY)::equals)
        .isEmpty()) {
      stream.refuseDatagrams();
      session.refuse(
          Refusal.of(RefusalReason.BAD_REQUEST, "target host and port must both be * or neither"));
      return NoopStreamListener.STREAM;
    }
    int share = ClientShare.of(config.maxPort() - config.minPort());
    if (share > 0
        && addressAllocator.portCount(session.owner()) >= Math.max(share, MIN_PORTS_PER_CLIENT)) {
      stream.refuseDatagrams();
      session.refuse(
          Refusal.of(RefusalReason.TOO_MANY_TUNNELS_OF_CLIENT, "per-client port limit reached"));
      return NoopStreamListener.STREAM;
    }
    var bindSession = new BindSession(this, stream, session);
    // Deferred, because the stream gets its listener only when this method returns.
    stream.eventLoop().execute(bindSession::begin);
    return bindSession.listener();
  }

  /// Opens a free port of the configured range on address `local`, or an ephemeral port if no range
  /// is configured. The stage completes on `loop`.
  CompletionStage<PublicPort> openPort(
      EventLoop loop, InetAddress local, PublicPort.Listener listener) {
    return config.minPort() == 0
        ? sockets.openPublic(loop, Endpoint.of(local, 0), listener)
        : openInRange(loop, local, listener, 1);
  }

  /// Opens the next free port of the range. Ports are allocated round-robin, so that a closed port
  /// is not given to a new client while the previous client's peers still send to it.
  ///
  /// @param attempt the number of this bind attempt, starting at 1
  private CompletionStage<PublicPort> openInRange(
      EventLoop loop, InetAddress local, PublicPort.Listener listener, int attempt) {
    int rangeSize = config.maxPort() - config.minPort();
    int firstOffset = nextPortOffset.get();
    for (int i = 0; i < rangeSize; i++) {
      int offset = (firstOffset + i) % rangeSize;
      Endpoint candidate = Endpoint.of(local, config.minPort() + offset);
      if (!publicByLocal.containsKey(candidate)) {
        nextPortOffset.set(offset + 1);
        CompletionStage<PublicPort> openStage = sockets.openPublic(loop, candidate, listener);
        return attempt == MAX_BIND_ATTEMPTS
            ? openStage
            : openStage.exceptionallyComposeAsync(
                _ -> openInRange(loop, local, listener, attempt + 1), loop);
      }
    }
    return CompletableFuture.failedStage(
        new PortException(
            "all ports in " + config.minPort() + "-" + config.maxPort() + " are in use",
            "widen --bound-udp-ports"));
  }

  TargetSockets sockets() {
    return sockets;
  }

  AddressAllocator addressAllocator() {
    return addressAllocator;
  }

  /// Registers an open bound port under its local and its advertised (public) address.
  void add(Endpoint local, Endpoint advertised) {
    localByPublic.put(advertised, local);
    publicByLocal.put(local, advertised);
  }

  /// Unregisters a bound port that has closed.
  void remove(Endpoint local) {
    localByPublic.remove(publicByLocal.remove(local));
  }

  /// Returns the local address of the bound port whose public or local address is `peer`, or null
  /// if `peer` is not a bound port of this proxy.
  @Nullable Endpoint localEndpointOf(Endpoint peer) {
    return publicByLocal.containsKey(peer) ? peer : localByPublic.get(peer);
  }

  /// Returns the public address of the bound port whose local address is `peer`, or null if `peer`
  /// is not a bound port of this proxy.
  @Nullable Endpoint publicEndpointOf(Endpoint peer) {
    return publicByLocal.get(peer);
  }
}
