package org.vexor.masque.local;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.socksx.v5.Socks5CommandStatus;
import io.netty.util.concurrent.Future;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.vexor.base.net.HttpProxy;
import org.vexor.masque.channel.LoopTasks;
import org.vexor.masque.field.ProxyError;
import org.vexor.masque.field.ProxyStatus;
import org.vexor.masque.forward.AbsoluteUrl;
import org.vexor.masque.forward.ForwardStream;
import org.vexor.masque.forward.OriginHead;
import org.vexor.masque.http.FieldLines;
import org.vexor.masque.http.NoopStreamListener;
import org.vexor.masque.http.RequestHandler;
import org.vexor.masque.http.RequestHead;
import org.vexor.masque.http.RequestStream;
import org.vexor.masque.http.ResponseHead;
import org.vexor.masque.http.ServerStream;
import org.vexor.masque.http.StreamListener;
import org.vexor.masque.http1.Http1Connection;
import org.vexor.masque.relay.StreamRelay;

/// Forwards one absolute-form HTTP request (RFC 9112 §3.2.2), which a local client sent to the port
/// of a [SocksServer], to the origin server through a CONNECT tunnel. The client's connection is
/// closed afterwards. Confined to the channel's event loop.
///
/// As in the MASQUE proxy, [Http1Connection] parses the client's request, and [ForwardStream]
/// serializes it for the origin server and parses the response.
final class HttpForwarding implements RequestHandler {

  private final Channel channel;
  private final SocksServices services;
  private final Future<?> requestHeadTimeout;

  private HttpForwarding(Channel channel, SocksServices services) {
    this.channel = channel;
    this.services = services;
    requestHeadTimeout =
        channel
            .eventLoop()
            .schedule(
                () -> {
                  var _ = channel.close();
                },
                HandshakeHandler.REQUEST_TIMEOUT_SECONDS,
                TimeUnit.SECONDS);
  }

  /// Starts serving a forwarded request on a new connection.
  static void install(Channel channel, SocksServices services) {
    Http1Connection.server(channel, new HttpForwarding(channel, services));
  }

  @Override
  public StreamListener request(ServerStream stream, RequestHead head) {
    boolean _ = requestHeadTimeout.cancel(false);
    String authorization = head.fields().single("proxy-authorization").orElse("");
    if (!HttpRequests.authenticate(services, authorization)) {
      return reject(
          stream,
          HttpResponseStatus.PROXY_AUTHENTICATION_REQUIRED,
          FieldLines.EMPTY.with("proxy-authenticate", HttpRequests.CHALLENGE));
    }
    String target = AbsoluteUrl.target(head.authority());
    if (!head.isForwardRequest()
        || !HttpRequests.isHostAndPort(target)
        || OriginHead.validationError(head).isPresent()) {
      services.counters().malformed.increment();
      return reject(stream, HttpResponseStatus.BAD_REQUEST, FieldLines.EMPTY);
    }
    var forwardStream = new ForwardStream(stream, head, "vexor", "", _ -> {});
    var tunnel = new Tunnel(forwardStream);
    forwardStream.setReading(false);
    StreamListener requestListener = forwardStream.begin(tunnel);
    var connectHandler =
        new SocksConnect(
            channel, target, services.listener(), tunnel::onGranted, tunnel::onRefused);
    // Deferred, because the stream gets its listener only when this method returns.
    channel.eventLoop().execute(() -> services.client().connectTcp(target, connectHandler));
    return requestListener;
  }

  private static StreamListener reject(
      ServerStream stream, HttpResponseStatus status, FieldLines fields) {
    stream.respond(new ResponseHead(status.code(), fields), true);
    return NoopStreamListener.STREAM;
  }

  /// The tunnel to the origin server. Until the proxy accepts it, reading from the client is
  /// paused, and request bytes that were already read are buffered here.
  private final class Tunnel implements StreamListener {
    private final ForwardStream forwardStream;
    private final Queue<ByteBuf> earlyData = new ArrayDeque<>();
    private StreamListener relayListener = NoopStreamListener.STREAM;
    private boolean isRelaying;
    private boolean isClosed;

    private Tunnel(ForwardStream forwardStream) {
      this.forwardStream = forwardStream;
    }

    /// Starts relaying after the proxy has accepted the tunnel. Called on the event loop of
    /// `originStream`.
    private StreamListener onGranted(RequestStream originStream) {
      var streamRelay = new StreamRelay(forwardStream, originStream, (_, _, _, _) -> {});
      LoopTasks.run(channel.eventLoop(), () -> attach(streamRelay.clientListener()));
      return streamRelay.targetListener();
    }

    private void attach(StreamListener clientSideListener) {
      if (isClosed) {
        clientSideListener.closed();
        return;
      }
      isRelaying = true;
      relayListener = clientSideListener;
      while (!earlyData.isEmpty()) {
        ByteBuf bytes = earlyData.remove();
        clientSideListener.data(bytes);
        bytes.release();
      }
      forwardStream.setReading(true);
      clientSideListener.dataRead();
    }

    private void onRefused(Socks5CommandStatus failure) {
      services.counters().requestsFailed.increment();
      if (!isClosed) {
        closeAndDiscard();
        HttpResponseStatus status = HttpRequests.toHttpStatus(failure);
        // Without Proxy-Status, the client would take the response for the origin server's.
        ProxyStatus cause =
            ProxyStatus.failure(
                "vexor",
                status.equals(HttpResponseStatus.FORBIDDEN)
                    ? ProxyError.HTTP_REQUEST_DENIED
                    : ProxyError.DESTINATION_UNAVAILABLE,
                HttpProxy.explainMasqueRefusal(status.code()));
        var _ =
            reject(forwardStream, status, FieldLines.EMPTY.with(ProxyStatus.NAME, cause.format()));
      }
    }

    private void closeAndDiscard() {
      isClosed = true;
      earlyData.forEach(ByteBuf::release);
      earlyData.clear();
    }

    @Override
    public void data(ByteBuf bytes) {
      if (isRelaying) {
        relayListener.data(bytes);
      } else if (!isClosed) {
        earlyData.add(bytes.retainedSlice());
      }
    }

    @Override
    public void dataRead() {
      relayListener.dataRead();
    }

    @Override
    public void writable() {
      relayListener.writable();
    }

    @Override
    public void finished() {
      relayListener.finished();
    }

    @Override
    public void stopped() {
      relayListener.stopped();
    }

    @Override
    public void aborted(long code) {
      closeAndDiscard();
      relayListener.aborted(code);
    }

    @Override
    public void closed() {
      closeAndDiscard();
      relayListener.closed();
    }
  }
}
