package org.vexor.masque.proxy.tunnel;

import io.netty.buffer.ByteBuf;
import io.netty.util.concurrent.Future;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.vexor.linux.Errno;
import org.vexor.masque.field.ProxyStatus;
import org.vexor.masque.http.FieldLines;
import org.vexor.masque.http.FlowCounters;
import org.vexor.masque.http.FlowEnd;
import org.vexor.masque.http.ResponseHead;
import org.vexor.masque.http.ServerStream;
import org.vexor.masque.http.StreamError;
import org.vexor.masque.http.StreamListener;
import org.vexor.masque.http.UdpFlow;
import org.vexor.masque.http.UdpFlowHandler;
import org.vexor.masque.proxy.limit.ProxyLimits;
import org.vexor.masque.proxy.outbound.TargetListener;
import org.vexor.masque.proxy.outbound.TargetSocket;
import org.vexor.masque.proxy.outbound.Upstream;
import org.vexor.masque.proxy.request.Refusal;
import org.vexor.masque.proxy.request.TargetFinder;
import org.vexor.masque.proxy.request.TunnelRequest;
import org.vexor.packet.Endpoint;

/// The proxy's side of a CONNECT-UDP request (RFC 9298). Confined to the stream's event loop.
final class ProxyUdpTunnel implements UdpFlowHandler, TargetListener {
  private final RequestRouter router;
  private final ServerStream stream;
  private final Session session;
  private final TunnelRequest request;
  private final List<String> via;
  private final ProxyLimits limits;

  private final UdpFlow flow;

  /// Payloads from the client that arrived before the socket to the target was open.
  private final Queue<ByteBuf> earlyPayloads = new ArrayDeque<>(0);

  private @Nullable TargetSocket socket;
  private @Nullable Future<?> idleCheck;
  private long datagramsAtLastCheck;
  private boolean isClosed;

  ProxyUdpTunnel(
      RequestRouter router,
      ServerStream stream,
      Session session,
      TunnelRequest request,
      List<String> via) {
    this.request = request;
    this.via = via;
    this.router = router;
    this.stream = stream;
    this.session = session;
    this.limits = router.proxyAdmission().settings().limits();

    this.flow =
        new UdpFlow(stream, this, new FlowCounters(router.sockets().flows(stream.eventLoop())));
  }

  /// Returns the listener for the client's stream.
  StreamListener listener() {
    return flow;
  }

  /// Starts opening the path to the target, either a socket or a tunnel through the upstream proxy.
  void begin() {
    if (isClosed) {
      return;
    }
    flow.open();
    if (router.upstream().isPresent()) {
      router
          .checkUpstreamTarget(request)
          .ifPresentOrElse(this::refuse, () -> openUpstream(router.upstream().get()));
    } else {
      router.resolveTarget(request, stream.eventLoop(), this::onResolved);
    }
  }

  private void openUpstream(Upstream nextHop) {
    var _ =
        router
            .sockets()
            .openUpstream(nextHop, stream.eventLoop(), request.target(), via, this)
            .whenComplete(
                (openedSocket, failure) -> {
                  if (isClosed) {
                    Optional.ofNullable(openedSocket).ifPresent(TargetSocket::close);
                  } else if (openedSocket != null) {
                    grant(openedSocket, request.target().host());
                  } else {
                    refuse(TcpTunnel.refusal(failure));
                  }
                });
  }

  /// Opens a socket to the target, or refuses the request if the target has no usable address.
  private void onResolved(TargetFinder.Found resolved) {
    if (isClosed) {
      return;
    }
    switch (resolved) {
      case TargetFinder.Found.Refused refused -> refuse(refused.refusal());
      case TargetFinder.Found.Addresses addresses -> open(addresses.endpoints().iterator());
    }
  }

  /// Tries the addresses in order until a socket can be opened to one of them. They are not tried
  /// concurrently (Happy Eyeballs), because UDP has no handshake that would show which of them
  /// works.
  private void open(Iterator<Endpoint> addresses) {
    Endpoint nextHop = addresses.next();
    var _ =
        router
            .sockets()
            .open(stream.eventLoop(), nextHop, this)
            .whenComplete(
                (openedSocket, failure) -> {
                  if (isClosed) {
                    Optional.ofNullable(openedSocket).ifPresent(TargetSocket::close);
                  } else if (openedSocket != null) {
                    session.connectedTo(nextHop.address(), nextHop.port());
                    grant(openedSocket, nextHop.address().getHostAddress());
                  } else if (addresses.hasNext()) {
                    open(addresses);
                  } else {
                    refuse(SocketShortage.refusal(failure));
                  }
                });
  }

  private void refuse(Refusal refusal) {
    session.refuse(refusal);
    flow.close();
  }

  /// Sends the success response, and forwards the buffered payloads. `nextHop` is reported in the
  /// `Proxy-Status` field.
  private void grant(TargetSocket openedSocket, String nextHop) {
    socket = openedSocket;
    session.granted();
    stream.respond(
        ResponseHead.tunnel(
            FieldLines.EMPTY.with(
                ProxyStatus.NAME,
                ProxyStatus.success(router.proxyAdmission().proxy(), nextHop).format())),
        false);
    while (!earlyPayloads.isEmpty()) {
      ByteBuf payload = earlyPayloads.remove();
      forward(openedSocket, payload);
      payload.release();
    }
    openedSocket.flush();
    scheduleIdleCheck();
  }

  private void scheduleIdleCheck() {
    idleCheck =
        stream
            .eventLoop()
            .schedule(this::checkIdle, limits.idleTimeout().toNanos(), TimeUnit.NANOSECONDS);
  }

  private void checkIdle() {
    if (isClosed) {
      return;
    }
    long datagramCount = flow.counters().received() + flow.counters().sent();
    if (datagramCount == datagramsAtLastCheck) {
      router.counters().addEndedIdle();
      flow.close();
    } else {
      datagramsAtLastCheck = datagramCount;
      scheduleIdleCheck();
    }
  }

  /// Called with a datagram from the client.
  @Override
  public void payload(ByteBuf payload) {
    if (socket != null) {
      forward(socket, payload);
    } else if (earlyPayloads.size() < limits.earlyDatagrams()) {
      earlyPayloads.add(payload.copy());
    } else {
      router.counters().addDropped(TunnelDrop.EARLY_FULL, 1);
    }
  }

  private void forward(TargetSocket targetSocket, ByteBuf payload) {
    // These are the counters of the client's stream: `received` counts datagrams from the client,
    // and `sent` counts the target's responses.
    FlowCounters counters = flow.counters();
    if (limits.maxUnansweredDatagrams() > 0
        && counters.sent() == 0
        && counters.received() > limits.maxUnansweredDatagrams()) {
      router.counters().addDropped(TunnelDrop.UNANSWERED, 1);
    } else if (withinRate(payload)) {
      targetSocket.send(payload);
    }
  }

  private boolean withinRate(ByteBuf payload) {
    if (session.withinRate(payload.readableBytes())) {
      return true;
    }
    router.counters().addDropped(TunnelDrop.RATE, 1);
    return false;
  }

  @Override
  public void payloadsRead() {
    if (socket != null) {
      socket.flush();
    }
  }

  /// Called with a datagram from the target.
  @Override
  public void received(ByteBuf payload) {
    if (withinRate(payload)) {
      var _ = flow.send(payload);
    }
  }

  @Override
  public void batchRead() {
    flow.flush();
  }

  @Override
  public void failed(int errno) {
    if (errno == Errno.EMSGSIZE) {
      // Too large for the path: the datagram is dropped, and the tunnel stays open (RFC 9298 §3.1).
      router.counters().addDropped(TunnelDrop.TOO_LARGE, 1);
    } else if (!isClosed) {
      router.counters().addEndedByTarget();
      flow.abort(StreamError.CONNECT, "target: errno " + errno);
    }
  }

  @Override
  public void ended(FlowEnd end) {
    isClosed = true;
    if (socket != null) {
      socket.close();
      socket = null;
    }
    if (idleCheck != null) {
      boolean _ = idleCheck.cancel(false);
    }
    if (!earlyPayloads.isEmpty()) {
      router.counters().addDropped(TunnelDrop.EARLY_UNUSED, earlyPayloads.size());
      earlyPayloads.forEach(ByteBuf::release);
      earlyPayloads.clear();
    }
    session.end(end.toString(), flow.counters().receivedBytes(), flow.counters().sentBytes());
  }
}
