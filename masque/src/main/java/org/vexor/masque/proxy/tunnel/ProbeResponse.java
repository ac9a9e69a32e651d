package org.vexor.masque.proxy.tunnel;

import io.netty.buffer.ByteBuf;
import java.util.Iterator;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import org.vexor.base.host.FileDescriptors;
import org.vexor.masque.http.FieldLines;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.http.ProbeRequest;
import org.vexor.masque.http.RequestHead;
import org.vexor.masque.http.ResponseHead;
import org.vexor.masque.http.ServerStream;
import org.vexor.masque.proxy.outbound.TargetListener;
import org.vexor.masque.proxy.request.ProxyAdmission;
import org.vexor.masque.proxy.request.Refusal;
import org.vexor.masque.proxy.request.RefusalReason;
import org.vexor.masque.proxy.request.TargetFinder;
import org.vexor.masque.proxy.request.TunnelProtocol;
import org.vexor.masque.proxy.request.TunnelRequest;
import org.vexor.packet.Endpoint;

/// The proxy's side of a [ProbeRequest]. It applies admission control and access control, and sends
/// nothing to the target. Confined to the stream's event loop.
final class ProbeResponse implements TargetListener {
  private final RequestRouter router;
  private final ServerStream stream;
  private final boolean isUpgrade;

  private ProbeResponse(RequestRouter router, ServerStream stream, RequestHead head) {
    isUpgrade = stream.version() == HttpVersion.HTTP_1_1 && head.isConnectUdp();
    this.router = router;
    this.stream = stream;
  }

  /// Responds to `head` if it is a probe. A probe that fails authentication is left to the caller,
  /// so that password guessing is always counted and logged.
  ///
  /// @return whether the request was handled
  static boolean tryRespond(
      RequestRouter router, ServerStream stream, RequestHead head, Client client) {
    if (!ProbeRequest.isMarked(head.fields()) || !(head.isConnectUdp() || head.isConnectTcp())) {
      return false;
    }
    var probe = new ProbeResponse(router, stream, head);
    switch (router.proxyAdmission().admit(head, client.address().get(), client.identity().get())) {
      case ProxyAdmission.Decision.Refused(var refusal) -> {
        if (refusal.reason() == RefusalReason.CREDENTIALS_MISSING
            || refusal.reason() == RefusalReason.CREDENTIALS_WRONG) {
          return false;
        }
        probe.refuse(refusal);
      }
      case ProxyAdmission.Decision.Admitted(var request) -> {
        request.permit().close();
        probe.check(request, head);
      }
    }
    return true;
  }

  private void check(TunnelRequest request, RequestHead head) {
    boolean hasTarget = !request.target().equals(ProbeRequest.NO_TARGET);
    boolean isUdp = request.protocol() == TunnelProtocol.UDP;
    if (hasTarget && !isUdp) {
      // An upstream proxy of another vendor would connect to the target, without a log record here.
      refuse(Refusal.of(RefusalReason.BAD_REQUEST, "a TCP probe must not name a target"));
    } else if (router.upstream().isPresent()) {
      (hasTarget ? router.checkUpstreamTarget(request) : Optional.<Refusal>empty())
          .ifPresentOrElse(
              this::refuse, () -> forward(new ProbeRequest(isUdp, request.target()), head));
    } else if (hasTarget) {
      router.resolveTarget(request, stream.eventLoop(), this::onResolved);
    } else if (FileDescriptors.PROCESS.recentFailure().isPresent()) {
      refuse(Refusal.of(RefusalReason.NO_SOCKET, "the proxy is out of sockets"));
    } else {
      respond(ResponseHead.tunnel(FieldLines.EMPTY), true);
    }
  }

  private void onResolved(TargetFinder.Found found) {
    switch (found) {
      case TargetFinder.Found.Refused(var refusal) -> refuse(refusal);
      case TargetFinder.Found.Addresses(var endpoints) -> openSocket(endpoints.iterator());
    }
  }

  /// Opens and closes a socket, which fails without a route or a file descriptor.
  private void openSocket(Iterator<Endpoint> addresses) {
    var _ =
        router
            .sockets()
            .open(stream.eventLoop(), addresses.next(), this)
            .whenComplete(
                (socket, failure) -> {
                  if (socket != null) {
                    socket.close();
                    respond(ResponseHead.tunnel(FieldLines.EMPTY), true);
                  } else if (addresses.hasNext()) {
                    openSocket(addresses);
                  } else {
                    refuse(SocketShortage.refusal(failure));
                  }
                });
  }

  private void forward(ProbeRequest probe, RequestHead head) {
    router
        .upstream()
        .orElseThrow()
        .probe(
            probe,
            router.proxyAdmission().via(head),
            ProbeRequest.handler(
                response -> execute(() -> onUpstreamResponse(response)),
                failure ->
                    execute(
                        () ->
                            refuse(
                                Refusal.of(
                                    RefusalReason.UNROUTABLE,
                                    "no response from the upstream proxy: " + failure)))));
  }

  private void execute(Runnable task) {
    try {
      stream.eventLoop().execute(task);
    } catch (RejectedExecutionException _) {
      // The proxy has shut down, which closed the stream.
    }
  }

  /// The response of a proxy that ignores the probe's field stays unmarked, so that the client
  /// probes less often. An error without `Proxy-Status` is marked, or it would pass for a refusal
  /// of the destination.
  private void onUpstreamResponse(ResponseHead response) {
    boolean isMarked = ProbeRequest.isMarked(response.fields());
    if (response.isSuccess()) {
      respond(ResponseHead.tunnel(FieldLines.EMPTY), isMarked);
    } else {
      respond(
          Refusal.of(response).response(router.proxyAdmission().proxy()),
          isMarked || response.proxyStatus().isEmpty());
    }
  }

  private void refuse(Refusal refusal) {
    respond(refusal.response(router.proxyAdmission().proxy()), true);
  }

  private void respond(ResponseHead head, boolean isMarked) {
    if (stream.isOpen()) {
      stream.refuseDatagrams();
      // A final response has `Connection: close`, which is invalid with status 101.
      boolean switchesProtocols = isUpgrade && head.isSuccess();
      stream.respond(
          isMarked ? new ResponseHead(head.status(), ProbeRequest.mark(head.fields())) : head,
          !switchesProtocols);
      if (switchesProtocols) {
        stream.finish();
      }
    }
  }

  // The socket is closed before it can report an event.

  @Override
  public void received(ByteBuf payload) {}

  @Override
  public void batchRead() {}

  @Override
  public void failed(int errno) {}
}
