package org.vexor.quic;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ConnectTimeoutException;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicConnectionCloseEvent;
import io.netty.handler.codec.quic.QuicDatagramExtensionEvent;
import io.netty.handler.codec.quic.QuicPathEvent;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.handler.codec.quic.QuicStreamLimitChangedEvent;
import io.netty.handler.codec.quic.SslEarlyDataReadyEvent;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import org.vexor.quic.tls.PeerIdentity;

/// The first handler in each connection's pipeline. It verifies the peer and reports the
/// connection's state changes to the endpoint. It translates Netty's events into
/// [ConnectionHandler] calls, and passes them on to the application's Netty handlers, if there are
/// any.
final class ConnectionDriver extends ChannelInboundHandlerAdapter {
  /// The transport error code for a refused connection (RFC 9000 §20.1).
  static final int CONNECTION_REFUSED = 0x02;

  /// The transport error code for the TLS alert bad_certificate (RFC 9001 §4.8).
  static final int BAD_CERTIFICATE = 0x12a;

  private static final int FIRST_TLS_CODE = 0x100;
  private static final int LAST_TLS_CODE = 0x1ff;
  private static final System.Logger LOG = System.getLogger(ConnectionDriver.class.getName());

  private final QuicConnection connection;
  private final Optional<ConnectionHandler> handler;
  private final Lifecycle lifecycle;
  private Optional<CloseReason> peerReason = Optional.empty();
  private Optional<Throwable> failure = Optional.empty();

  /// Whether the handshake has completed, and the peer was verified and admitted.
  private boolean established;

  private boolean closeReported;

  /// The endpoint's checks and bookkeeping for one connection.
  interface Lifecycle {
    /// Returns the peer's identity, or empty if it does not match the pinned key.
    Optional<PeerIdentity> verify(SSLEngine engine);

    /// Counts the connection as established. Returns false if admission control refuses it.
    boolean establish();

    /// Called once, when the connection has closed or its handshake has failed.
    void onClosed(CloseReason reason);
  }

  ConnectionDriver(
      QuicConnection connection, Optional<ConnectionHandler> handler, Lifecycle lifecycle) {
    this.connection = connection;
    this.handler = handler;
    this.lifecycle = lifecycle;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext context) {
    context.channel().closeFuture().addListener(_ -> reportClosed());
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    SSLEngine engine = ((QuicChannel) context.channel()).sslEngine();
    Optional<PeerIdentity> peer = engine == null ? Optional.empty() : lifecycle.verify(engine);
    if (peer.isEmpty()) {
      refuse(BAD_CERTIFICATE, "the peer's key does not match the pinned key");
      return;
    }
    if (!lifecycle.establish()) {
      refuse(CONNECTION_REFUSED, "too many connections");
      return;
    }
    established = true;
    connection.onEstablished(peer.get());
    handler.ifPresent(connectionHandler -> connectionHandler.opened(connection));
    connection.opened().complete(connection);
    context.fireChannelActive();
  }

  private void refuse(int code, String text) {
    connection.closeAs(false, code, new CloseReason(CloseReason.Kind.HANDSHAKE_FAILED, code, text));
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (message instanceof ByteBuf payload) {
      if (connection.deliver(payload)) {
        payload.release();
        return;
      }
    } else if (message instanceof QuicStreamChannel stream && handler.isPresent()) {
      stream.pipeline().addLast(new StreamDriver(connection, stream, handler.get()::streamOpened));
    }
    // Pass the message on. In particular, a new stream must reach the tail of the pipeline, where
    // Netty registers it with the event loop.
    context.fireChannelRead(message);
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext context) {
    connection.endDatagramBatch();
    context.fireChannelReadComplete();
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    switch (event) {
      case QuicDatagramExtensionEvent datagramEvent ->
          connection.datagrams().enable(datagramEvent.maxLength());
      case QuicConnectionCloseEvent closeEvent -> peerReason = Optional.of(reason(closeEvent));
      case SslHandshakeCompletionEvent handshake when !handshake.isSuccess() ->
          failure = Optional.of(handshake.cause());
      case SslEarlyDataReadyEvent _ ->
          handler.ifPresent(connectionHandler -> connectionHandler.earlyDataReady(connection));
      case QuicStreamLimitChangedEvent _ ->
          handler.ifPresent(connectionHandler -> connectionHandler.streamCreditChanged(connection));
      case QuicConnection.PathChanged _ -> pathChanged();
      case QuicPathEvent.PeerMigrated migration -> {
        QuicChannel channel = connection.channel();
        DirectIoHandler directIoHandler = channel.parent().pipeline().get(DirectIoHandler.class);
        if (directIoHandler.directIo()) {
          directIoHandler.migratedPeers().onMigration(channel, migration.remote());
        }
        pathChanged();
      }
      default -> {
        // Other events need no handling here, and are passed on below.
      }
    }
    context.fireUserEventTriggered(event);
    if (event instanceof QuicConnectionCloseEvent) {
      // Close at once instead of waiting for the draining period of three probe timeouts (RFC 9000
      // §10.2.2). Late packets then match no connection and are dropped.
      var _ = context.channel().close();
    }
  }

  private void pathChanged() {
    handler.ifPresent(connectionHandler -> connectionHandler.pathChanged(connection));
  }

  private static CloseReason reason(QuicConnectionCloseEvent closeEvent) {
    int code = closeEvent.error();
    boolean isTlsAlert =
        !closeEvent.isApplicationClose() && code >= FIRST_TLS_CODE && code <= LAST_TLS_CODE;
    CloseReason.Kind transportKind =
        isTlsAlert ? CloseReason.Kind.PEER_TLS : CloseReason.Kind.PEER_TRANSPORT;
    return new CloseReason(
        closeEvent.isApplicationClose() ? CloseReason.Kind.PEER_APPLICATION : transportKind,
        code,
        text(closeEvent));
  }

  /// Returns the peer's reason phrase, or an empty string if it sent none. Netty 4.2.18 throws a
  /// NullPointerException in that case, although it documents an empty result.
  private static String text(QuicConnectionCloseEvent closeEvent) {
    try {
      return new String(closeEvent.reason(), StandardCharsets.UTF_8);
    } catch (NullPointerException _) {
      return "";
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    failure = Optional.of(cause);
    LOG.log(System.Logger.Level.DEBUG, () -> "error on " + connection, cause);
    if (handler.isEmpty()) {
      context.fireExceptionCaught(cause);
    }
  }

  /// Reports the connection as closed because a client's connection attempt failed.
  void onConnectFailed(Throwable cause) {
    failure = Optional.of(cause);
    reportClosed();
  }

  private void reportClosed() {
    if (closeReported) {
      return;
    }
    closeReported = true;
    CloseReason reason = closeReason();
    lifecycle.onClosed(reason);
    connection.onClosed(reason);
    handler.ifPresent(connectionHandler -> connectionHandler.closed(connection, reason));
  }

  private CloseReason closeReason() {
    if (peerReason.isPresent()) {
      return peerReason.get();
    }
    if (connection.localReason().isPresent()) {
      return connection.localReason().get();
    }
    if (connection.channel().isTimedOut()) {
      return new CloseReason(
          established ? CloseReason.Kind.IDLE_TIMEOUT : CloseReason.Kind.HANDSHAKE_TIMEOUT, 0, "");
    }
    boolean timedOut = failure.filter(ConnectTimeoutException.class::isInstance).isPresent();
    String text = timedOut ? "handshake timeout" : failure.map(Throwable::toString).orElse("");
    CloseReason.Kind kind =
        timedOut ? CloseReason.Kind.HANDSHAKE_TIMEOUT : CloseReason.Kind.HANDSHAKE_FAILED;
    return established
        ? new CloseReason(CloseReason.Kind.LOCAL, 0, text)
        : new CloseReason(kind, 0, text);
  }
}
