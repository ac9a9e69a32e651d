package org.vexor.masque.proxy.tunnel;

import io.netty.channel.EventLoop;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.vexor.masque.forward.ForwardStream;
import org.vexor.masque.http.NoopStreamListener;
import org.vexor.masque.http.RequestHandler;
import org.vexor.masque.http.RequestHead;
import org.vexor.masque.http.ServerStream;
import org.vexor.masque.http.StreamListener;
import org.vexor.masque.proxy.outbound.TargetSockets;
import org.vexor.masque.proxy.outbound.TcpDialer;
import org.vexor.masque.proxy.outbound.Upstream;
import org.vexor.masque.proxy.request.ProxyAdmission;
import org.vexor.masque.proxy.request.Refusal;
import org.vexor.masque.proxy.request.TargetFinder;
import org.vexor.masque.proxy.request.TunnelProtocol;
import org.vexor.masque.proxy.request.TunnelRequest;

/// The proxy's request dispatcher. It applies admission control to the requests of all connections
/// and HTTP versions, and opens the matching type of tunnel for each admitted request. Thread-safe;
/// each request is handled on its stream's event loop.
public final class RequestRouter {
  private final ProxyAdmission proxyAdmission;
  private final TargetFinder targetFinder;
  private final TargetSockets sockets;
  private final TcpDialer dialer;
  private final Admission admission;
  private final Optional<Upstream> upstream;

  /// Creates a dispatcher.
  ///
  /// @param upstream if present, another proxy through which all UDP and TCP targets are reached
  public RequestRouter(
      ProxyAdmission proxyAdmission,
      TargetFinder targetFinder,
      TargetSockets sockets,
      TcpDialer dialer,
      AccessLog log,
      Optional<Upstream> upstream) {
    this.proxyAdmission = proxyAdmission;
    this.targetFinder = targetFinder;
    this.sockets = sockets;
    this.dialer = dialer;
    this.admission = new Admission(proxyAdmission, log);
    this.upstream = upstream;
  }

  /// Returns the request handler for one connection, with additional services for tunnel types such
  /// as CONNECT-IP and bound UDP.
  public RequestHandler requests(Client client, List<TunnelService> services) {
    return (stream, head) -> {
      for (TunnelService service : services) {
        if (service.takes(head)) {
          return admission.admit(stream, head, client, service);
        }
      }
      if (ProbeResponse.tryRespond(this, stream, head, client)) {
        return NoopStreamListener.STREAM;
      }
      return admission.admitTarget(
          stream, head, client, (request, session) -> open(stream, head, request, session));
    };
  }

  private StreamListener open(
      ServerStream stream, RequestHead head, TunnelRequest request, Session session) {
    session.target(request.target().toString());
    session.setPolicyCheck(
        policy -> targetFinder.checkUnresolved(request.target(), policy).isEmpty());
    List<String> via = upstream.isPresent() ? proxyAdmission.via(head) : List.of();
    if (request.protocol() == TunnelProtocol.UDP) {
      var tunnel = new ProxyUdpTunnel(this, stream, session, request, via);
      // Deferred, because the stream gets its listener only when this method returns.
      stream.eventLoop().execute(tunnel::begin);
      return tunnel.listener();
    }
    stream.refuseDatagrams();
    if (!head.isForwardRequest()) {
      return openTcpTunnel(stream, session, request, via);
    }
    var forwardingStream =
        new ForwardStream(
            stream,
            head,
            proxyAdmission.proxy(),
            proxyAdmission.via(head).getLast(),
            session::setOriginStatus);
    return forwardingStream.begin(openTcpTunnel(forwardingStream, session, request, via));
  }

  private TcpTunnel openTcpTunnel(
      ServerStream stream, Session session, TunnelRequest request, List<String> via) {
    var tunnel = new TcpTunnel(this, stream, session, request, via);
    tunnel.begin();
    return tunnel;
  }

  /// Resolves and checks the target of an admitted request, and then calls `callback` on `loop`.
  void resolveTarget(TunnelRequest request, EventLoop loop, Consumer<TargetFinder.Found> callback) {
    var _ =
        targetFinder
            .find(request.target(), proxyAdmission.settings().policy(), request.permit().client())
            .thenAccept(
                found -> {
                  if (loop.inEventLoop()) {
                    callback.accept(found);
                  } else {
                    loop.execute(() -> callback.accept(found));
                  }
                });
  }

  /// Checks a target that will be reached through the upstream proxy, and returns the refusal if it
  /// is denied.
  Optional<Refusal> checkUpstreamTarget(TunnelRequest request) {
    return targetFinder.checkUnresolved(request.target(), proxyAdmission.settings().policy());
  }

  Optional<Upstream> upstream() {
    return upstream;
  }

  ProxyAdmission proxyAdmission() {
    return proxyAdmission;
  }

  TargetSockets sockets() {
    return sockets;
  }

  TcpDialer dialer() {
    return dialer;
  }

  public ProxyCounters counters() {
    return admission.counters();
  }
}
