package org.vexor.masque.proxy.tunnel;

import io.netty.channel.EventLoop;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.vexor.masque.http.RequestHandler;
import org.vexor.masque.http.RequestHead;
import org.vexor.masque.http.ServerStream;
import org.vexor.masque.http.StreamListener;
import org.vexor.masque.page.PageStream;
import org.vexor.masque.proxy.outbound.TargetSockets;
import org.vexor.masque.proxy.outbound.TcpDialer;
import org.vexor.masque.proxy.outbound.Upstream;
import org.vexor.masque.proxy.request.Gatekeeper;
import org.vexor.masque.proxy.request.Refusal;
import org.vexor.masque.proxy.request.TargetFinder;
import org.vexor.masque.proxy.request.Wanted;

/// The proxy's request dispatcher. It admits the requests of all connections and HTTP versions, and
/// opens the matching type of tunnel for each. Thread-safe; each request is handled on its stream's
/// event loop.
public final class FrontDesk {
  private final Gatekeeper gate;
  private final TargetFinder finder;
  private final TargetSockets sockets;
  private final TcpDialer dialer;
  private final Admission admission;
  private final Optional<Upstream> upstream;

  public FrontDesk(
      Gatekeeper gate,
      TargetFinder finder,
      TargetSockets sockets,
      TcpDialer dialer,
      AccessLog log) {
    this(gate, finder, sockets, dialer, log, Optional.empty());
  }

  /// Creates a dispatcher.
  ///
  /// @param upstream if present, another proxy through which all UDP and TCP targets are reached
  public FrontDesk(
      Gatekeeper gate,
      TargetFinder finder,
      TargetSockets sockets,
      TcpDialer dialer,
      AccessLog log,
      Optional<Upstream> upstream) {
    this.gate = gate;
    this.finder = finder;
    this.sockets = sockets;
    this.dialer = dialer;
    this.admission = new Admission(gate, log);
    this.upstream = upstream;
  }

  /// The request handler for one connection.
  public RequestHandler requests(Client client) {
    return requests(client, List.of());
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
      return admission.admitTarget(
          stream, head, client, (wanted, session) -> open(stream, head, wanted, session));
    };
  }

  private StreamListener open(
      ServerStream stream, RequestHead head, Wanted wanted, Session session) {
    session.target(wanted.target().toString());
    session.setPolicyCheck(policy -> finder.judgeUnresolved(wanted.target(), policy).isEmpty());
    List<String> via = upstream.isPresent() ? gate.via(head) : List.of();
    if (wanted.transport() == Wanted.Transport.UDP) {
      var tunnel = new UdpTunnel(this, stream, session, wanted, via);
      // Deferred, because the stream gets its listener only when this method returns.
      stream.eventLoop().execute(tunnel::begin);
      return tunnel.listener();
    }
    stream.refuseDatagrams();
    if (!head.isPage()) {
      return tcp(stream, session, wanted, via);
    }
    var page =
        new PageStream(
            stream, head, gate.proxy(), gate.via(head).getLast(), session::setOriginStatus);
    return page.begin(tcp(page, session, wanted, via));
  }

  private TcpTunnel tcp(ServerStream stream, Session session, Wanted wanted, List<String> via) {
    var tunnel = new TcpTunnel(this, stream, session, wanted, via);
    tunnel.begin();
    return tunnel;
  }

  /// Resolves and checks the target of an admitted request, and then calls `callback` on `loop`.
  void find(Wanted wanted, EventLoop loop, Consumer<TargetFinder.Found> then) {
    var _ =
        finder
            .find(wanted.target(), gate.settings().policy())
            .thenAccept(
                found -> {
                  if (loop.inEventLoop()) {
                    then.accept(found);
                  } else {
                    loop.execute(() -> then.accept(found));
                  }
                });
  }

  /// Checks a target that will be reached through the upstream proxy, and returns the refusal if it
  /// is denied.
  Optional<Refusal> refusal(Wanted wanted) {
    return finder.judgeUnresolved(wanted.target(), gate.settings().policy());
  }

  Optional<Upstream> upstream() {
    return upstream;
  }

  Gatekeeper gate() {
    return gate;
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
