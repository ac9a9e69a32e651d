package org.vexor.masque.proxy.tunnel;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ConnectTimeoutException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.vexor.linux.LibcMessages;
import org.vexor.masque.channel.LoopTasks;
import org.vexor.masque.channel.ResetOnClose;
import org.vexor.masque.field.ProxyStatus;
import org.vexor.masque.http.FieldLines;
import org.vexor.masque.http.NoopStreamListener;
import org.vexor.masque.http.RequestFailure;
import org.vexor.masque.http.RequestStream;
import org.vexor.masque.http.ResponseHandler;
import org.vexor.masque.http.ResponseHead;
import org.vexor.masque.http.ServerStream;
import org.vexor.masque.http.StreamError;
import org.vexor.masque.http.StreamListener;
import org.vexor.masque.proxy.outbound.Upstream;
import org.vexor.masque.proxy.request.Refusal;
import org.vexor.masque.proxy.request.RefusalReason;
import org.vexor.masque.proxy.request.TargetFinder;
import org.vexor.masque.proxy.request.TunnelRequest;
import org.vexor.masque.relay.StreamRelay;
import org.vexor.masque.relay.TcpRelay;
import org.vexor.packet.Endpoint;

/// The proxy's side of a plain CONNECT request (RFC 9110 §9.3.6). It resolves the target, connects
/// to it, and then passes all stream events to a relay. Confined to the stream's event loop.
final class TcpTunnel implements StreamListener {
  private final RequestRouter router;
  private final ThrottledStream stream;
  private final Session session;
  private final TunnelRequest request;
  private final List<String> via;

  /// Data that the client sent before the response. The queue stays small, because reading is
  /// paused until the response is sent.
  private final Queue<ByteBuf> earlyData = new ArrayDeque<>(0);

  /// Whether the client closed its sending direction during the setup phase.
  private boolean finishedEarly;

  /// Whether the setup phase is over, because the request was granted, refused or abandoned.
  private boolean isSetupDone;

  /// The relay to the target; a no-op listener until the tunnel is granted.
  private StreamListener relay = NoopStreamListener.STREAM;

  TcpTunnel(
      RequestRouter router,
      ServerStream stream,
      Session session,
      TunnelRequest request,
      List<String> via) {
    this.request = request;
    this.via = via;
    this.router = router;
    this.stream = new ThrottledStream(stream, request.permit().rateLimiter(), this::writable);
    this.session = session;
  }

  /// Starts connecting to the target, either directly or through the upstream proxy.
  void begin() {
    stream.setReading(false);
    if (router.upstream().isPresent()) {
      router
          .checkUpstreamTarget(request)
          .ifPresentOrElse(
              this::refuse,
              () -> router.upstream().get().connect(request.target(), via, new UpstreamResponse()));
    } else {
      router.resolveTarget(request, stream.eventLoop(), this::onResolved);
    }
  }

  /// Handles the upstream proxy's response, on the upstream stream's event loop.
  private final class UpstreamResponse implements ResponseHandler {
    private void runOnStreamLoop(Runnable task) {
      LoopTasks.run(stream.eventLoop(), task);
    }

    @Override
    public StreamListener response(RequestStream upstreamStream, ResponseHead head) {
      if (!head.isSuccess()) {
        upstreamStream.abort(StreamError.CANCELLED);
        runOnStreamLoop(() -> refuseIfPending(Refusal.of(head)));
        return NoopStreamListener.STREAM;
      }
      var newRelay = new StreamRelay(stream, upstreamStream, TcpTunnel.this::onRelayEnded);
      runOnStreamLoop(
          () -> {
            if (isSetupDone) {
              newRelay.clientListener().closed();
            } else {
              grant(request.target().host(), newRelay.clientListener());
            }
          });
      return newRelay.targetListener();
    }

    @Override
    public void failed(RequestFailure failure) {
      runOnStreamLoop(
          () ->
              refuseIfPending(
                  Refusal.of(
                      RefusalReason.UNROUTABLE,
                      "no response from the upstream proxy: " + failure)));
    }

    private void refuseIfPending(Refusal refusal) {
      if (!isSetupDone) {
        refuse(refusal);
      }
    }
  }

  /// Connects to the target's addresses, or refuses the request if there are no usable ones.
  private void onResolved(TargetFinder.Found resolved) {
    if (isSetupDone) {
      return;
    }
    switch (resolved) {
      case TargetFinder.Found.Refused refused -> refuse(refused.refusal());
      case TargetFinder.Found.Addresses addresses -> dial(addresses.endpoints());
    }
  }

  private void dial(List<Endpoint> endpoints) {
    var _ =
        router
            .dialer()
            .dial(
                stream.eventLoop(),
                endpoints,
                router.proxyAdmission().settings().limits().connectTimeout(),
                ChannelInboundHandlerAdapter::new)
            .whenComplete(
                (channel, failure) -> {
                  try {
                    stream.eventLoop().execute(() -> onConnected(channel, failure));
                  } catch (RejectedExecutionException _) {
                    // The stream's event loop has shut down.
                    if (channel != null) {
                      var _ = channel.close();
                    }
                  }
                });
  }

  private void onConnected(@Nullable Channel channel, @Nullable Throwable failure) {
    if (channel != null && isSetupDone) {
      boolean _ = LoopTasks.run(channel.eventLoop(), () -> ResetOnClose.close(channel));
    } else if (channel != null) {
      grant(channel);
    } else if (failure != null && !isSetupDone) {
      refuse(refusal(failure));
    }
  }

  /// Returns the refusal for a failure to connect to the target or to the upstream proxy.
  static Refusal refusal(Throwable failure) {
    return switch (failure) {
      case Upstream.RefusedException refused -> Refusal.of(refused.head());
      case Upstream.UnansweredException _ ->
          Refusal.of(
              RefusalReason.UNROUTABLE,
              "no response from the upstream proxy: " + failure.getMessage());
      case ConnectTimeoutException _ ->
          Refusal.of(RefusalReason.CONNECTION_TIMEOUT, "connect timeout");
      case NoRouteToHostException _ ->
          Refusal.of(RefusalReason.UNROUTABLE, "no route to the target");
      case ConnectException _ when LibcMessages.isCausedBy(failure, "Connection refused") ->
          Refusal.of(RefusalReason.CONNECTION_REFUSED, "the target refused the connection");
      case IOException _ when LibcMessages.isCausedBy(failure, "Connection reset by peer") ->
          Refusal.of(RefusalReason.CONNECTION_REFUSED, "the target reset the connection");
      default -> SocketShortage.refusal(failure);
    };
  }

  private void refuse(Refusal refusal) {
    endSetup();
    session.refuse(refusal);
    stream.setReading(true);
  }

  /// Starts relaying between the client's stream and the connection to the target.
  private void grant(Channel channel) {
    String nextHop =
        channel.remoteAddress() instanceof InetSocketAddress socketAddress
            ? socketAddress.getAddress().getHostAddress()
            : "";
    if (channel.remoteAddress() instanceof InetSocketAddress remote) {
      session.connectedTo(remote.getAddress(), remote.getPort());
    }
    var newRelay = new TcpRelay(stream, channel, StreamError.CONNECT, this::onRelayEnded);
    grant(nextHop, newRelay);
    newRelay.begin();
  }

  /// Sends the success response, and passes the early data and all further stream events to
  /// `newRelay`. `nextHop` is reported in the `Proxy-Status` field.
  private void grant(String nextHop, StreamListener newRelay) {
    session.granted();
    stream.respond(
        new ResponseHead(
            200,
            FieldLines.EMPTY.with(
                ProxyStatus.NAME,
                ProxyStatus.success(router.proxyAdmission().proxy(), nextHop).format())),
        false);
    relay = newRelay;
    for (ByteBuf bytes : earlyData) {
      relay.data(bytes);
    }
    relay.dataRead();
    endSetup();
    if (finishedEarly) {
      relay.finished();
    }
    stream.setReading(true);
  }

  /// Called when the relay has ended. Updates the counters and ends the session.
  private void onRelayEnded(
      String reason, boolean targetFailed, long toTargetBytes, long toClientBytes) {
    if (targetFailed) {
      router.counters().addEndedByTarget();
    }
    router.counters().addTcpBytes(toTargetBytes, toClientBytes);
    session.end(reason, toTargetBytes, toClientBytes);
  }

  /// Ends the setup phase, and releases the buffered early data.
  private void endSetup() {
    isSetupDone = true;
    earlyData.forEach(ByteBuf::release);
    earlyData.clear();
  }

  @Override
  public void data(ByteBuf bytes) {
    stream.received(bytes.readableBytes());
    if (isSetupDone) {
      relay.data(bytes);
    } else {
      earlyData.add(bytes.retainedSlice());
    }
  }

  @Override
  public void dataRead() {
    relay.dataRead();
  }

  @Override
  public void writable() {
    if (!stream.isWritePaused()) {
      relay.writable();
    }
  }

  @Override
  public void finished() {
    finishedEarly = !isSetupDone;
    relay.finished();
  }

  @Override
  public void aborted(long code) {
    abandon("ABORTED 0x" + Long.toHexString(code));
    relay.aborted(code);
  }

  @Override
  public void stopped() {
    if (isSetupDone) {
      relay.stopped();
    } else {
      aborted(StreamError.CANCELLED.http3());
    }
  }

  @Override
  public void closed() {
    abandon("closed");
    relay.closed();
  }

  /// Ends the session if the client's stream ends during the setup phase.
  private void abandon(String reason) {
    if (!isSetupDone) {
      endSetup();
      session.end(reason, 0, 0);
    }
  }
}
