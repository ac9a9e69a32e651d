package org.vexor.masque.proxy.tunnel;

import java.net.InetSocketAddress;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.function.BiFunction;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.http.NoopStreamListener;
import org.vexor.masque.http.RequestHead;
import org.vexor.masque.http.ServerStream;
import org.vexor.masque.http.StreamListener;
import org.vexor.masque.proxy.limit.ProxyLimits;
import org.vexor.masque.proxy.request.ProxyAdmission;
import org.vexor.masque.proxy.request.Refusal;
import org.vexor.masque.proxy.request.TunnelRequest;

/// The first step for every request that the proxy receives. It counts the request and passes it to
/// admission control ([ProxyAdmission]). A refused request gets its error response and an access
/// log record; an admitted request gets a [Session]. Thread-safe; each request is handled on its
/// stream's event loop.
public final class Admission {
  private final ProxyAdmission proxyAdmission;
  private final AccessLog log;
  private final ProxyCounters counters = new ProxyCounters();

  /// The connections on which every request was refused, oldest first. Some may have closed.
  private final SequencedSet<Client> rejectedClients = new LinkedHashSet<>();

  public Admission(ProxyAdmission proxyAdmission, AccessLog log) {
    this.proxyAdmission = proxyAdmission;
    this.log = log;
  }

  /// Checks a CONNECT-IP or bound UDP request and, if it is admitted, calls `service` to open the
  /// tunnel.
  ///
  /// @return the listener for the stream
  public StreamListener admit(
      ServerStream stream, RequestHead head, Client client, TunnelService service) {
    counters.addRequest(stream.version());
    InetSocketAddress address = client.address().get();
    return switch (proxyAdmission.admitIp(head, address, client.identity().get())) {
      case ProxyAdmission.IpDecision.Refused(var refusal) -> refuse(stream, client, refusal);
      case ProxyAdmission.IpDecision.Admitted(var user, var permit) -> {
        client.hasAuthenticated().set(true);
        yield new Session(this, stream, service.kind(), address, user, permit)
            .start(session -> service.open(stream, head, session));
      }
    };
  }

  /// Checks a request for a single target and, if it is admitted, calls `openTunnel` with the
  /// parsed request and its session.
  ///
  /// @return the listener for the stream
  StreamListener admitTarget(
      ServerStream stream,
      RequestHead head,
      Client client,
      BiFunction<TunnelRequest, Session, StreamListener> openTunnel) {
    counters.addRequest(stream.version());
    InetSocketAddress address = client.address().get();
    return switch (proxyAdmission.admit(head, address, client.identity().get())) {
      case ProxyAdmission.Decision.Refused(var refusal) -> refuse(stream, client, refusal);
      case ProxyAdmission.Decision.Admitted(var request) -> {
        client.hasAuthenticated().set(true);
        TunnelKind kind = TunnelKind.of(request.protocol());
        yield new Session(this, stream, kind, address, request.client(), request.permit())
            .start(session -> openTunnel.apply(request, session));
      }
    };
  }

  private StreamListener refuse(ServerStream stream, Client client, Refusal refusal) {
    counters.addRefused(refusal.reason());
    stream.refuseDatagrams();
    stream.respond(refusal.response(proxyAdmission.proxy()), true);
    log.ended(
        new TunnelRecord(
            stream.version(),
            "",
            client.address().get(),
            "",
            Optional.empty(),
            refusal.reason().status(),
            refusal.reason().label(),
            0,
            0,
            0));
    // An HTTP/1.1 connection closes after a refusal.
    if (!client.hasAuthenticated().get() && stream.version() != HttpVersion.HTTP_1_1) {
      evictOldestRejected(client);
    }
    return NoopStreamListener.STREAM;
  }

  /// Keeps rejected connections to a quarter of the connection limits, so that a client that leaks
  /// them cannot lock out the others behind the same NAT or load balancer.
  private synchronized void evictOldestRejected(Client newest) {
    ProxyLimits limits = proxyAdmission.settings().limits();
    int maxConnections = Math.min(limits.connections(), limits.connectionsPerAddress());
    rejectedClients.addLast(newest);
    if (rejectedClients.size() > Math.ceilDiv(maxConnections, 4)) {
      Client oldest = rejectedClients.removeFirst();
      if (!oldest.hasAuthenticated().get()) {
        oldest.close().run();
      }
    }
  }

  ProxyAdmission proxyAdmission() {
    return proxyAdmission;
  }

  AccessLog log() {
    return log;
  }

  ProxyCounters counters() {
    return counters;
  }
}
