package org.vexor.masque.local;

import io.netty.channel.Channel;
import io.netty.handler.codec.socksx.v5.Socks5CommandStatus;
import java.util.function.Consumer;
import java.util.function.Function;
import org.vexor.masque.channel.LoopTasks;
import org.vexor.masque.client.TunnelState;
import org.vexor.masque.field.ProxyError;
import org.vexor.masque.field.ProxyStatus;
import org.vexor.masque.http.NoopStreamListener;
import org.vexor.masque.http.RequestFailure;
import org.vexor.masque.http.RequestStream;
import org.vexor.masque.http.ResponseHandler;
import org.vexor.masque.http.ResponseHead;
import org.vexor.masque.http.StreamError;
import org.vexor.masque.http.StreamListener;
import org.vexor.masque.relay.TcpRelay;
import org.vexor.masque.uri.UdpTarget;

/// Handles the MASQUE proxy's response to a CONNECT request that was sent on behalf of a local
/// SOCKS or HTTP client. Failures are reported as SOCKS reply codes for both kinds of client. Runs
/// on the stream's event loop.
final class SocksConnect implements ResponseHandler {
  private static final int UNAUTHORIZED = 401;
  private static final int FORBIDDEN = 403;
  private static final int PROXY_UNAUTHORIZED = 407;
  private static final int BAD_GATEWAY = 502;
  private static final int GATEWAY_TIMEOUT = 504;

  private final Channel channel;
  private final String target;
  private final TunnelObserver listener;
  private final Function<RequestStream, StreamListener> onGranted;
  private final Consumer<Socks5CommandStatus> onRefused;

  /// Creates a handler that passes the tunnel's stream to a callback.
  ///
  /// @param channel the local client's connection, with auto-read disabled
  /// @param target `HOST:PORT`
  /// @param listener notified if authentication at the proxy fails, because SOCKS has no reply code
  ///   for that
  /// @param onGranted called on the stream's event loop if the proxy accepts the tunnel; returns
  ///   the stream's listener
  /// @param onRefused called on the channel's event loop if the tunnel cannot be opened
  SocksConnect(
      Channel channel,
      String target,
      TunnelObserver listener,
      Function<RequestStream, StreamListener> onGranted,
      Consumer<Socks5CommandStatus> onRefused) {
    this.channel = channel;
    this.target = target;
    this.listener = listener;
    this.onGranted = onGranted;
    this.onRefused = onRefused;
  }

  @Override
  public StreamListener response(RequestStream stream, ResponseHead head) {
    listener.tcpResponse(target, head);
    if (!head.isSuccess() || !channel.isActive()) {
      stream.abort(StreamError.CANCELLED);
      if (head.status() == UNAUTHORIZED || head.status() == PROXY_UNAUTHORIZED) {
        reportUnauthorized(head);
      }
      LoopTasks.run(channel.eventLoop(), () -> onRefused.accept(replyCode(head)));
      return NoopStreamListener.STREAM;
    }
    return onGranted.apply(stream);
  }

  /// Creates the relay between a granted tunnel and a local application's connection.
  static TcpRelay newRelay(RequestStream stream, Channel channel, TunnelObserver listener) {
    return new TcpRelay(
        stream,
        channel,
        StreamError.CANCELLED,
        new TcpRelay.Outcome() {
          @Override
          public void over(String reason, boolean failed, long inBytes, long outBytes) {}

          @Override
          public void onStreamData() {
            listener.tcpData();
          }
        });
  }

  private void reportUnauthorized(ResponseHead head) {
    try {
      listener.state(
          UdpTarget.of(target), new TunnelState.Refused(head.status(), head.proxyStatus()));
    } catch (IllegalArgumentException _) {
      // The target is not a valid host and port, so it cannot be reported.
    }
  }

  @Override
  public void failed(RequestFailure failure) {
    boolean isConnectionFailure = failure.kind() == RequestFailure.Kind.CONNECTION;
    LoopTasks.run(
        channel.eventLoop(),
        () ->
            onRefused.accept(
                isConnectionFailure
                    ? Socks5CommandStatus.NETWORK_UNREACHABLE
                    : Socks5CommandStatus.FAILURE));
  }

  /// Maps the proxy's response to a SOCKS reply code (RFC 1928 §6, RFC 9209 §2.3).
  static Socks5CommandStatus replyCode(ResponseHead head) {
    for (ProxyStatus entry : head.proxyStatus()) {
      ProxyError error = entry.error().flatMap(ProxyError::of).orElse(null);
      if (error != null) {
        return switch (error) {
          case DESTINATION_IP_PROHIBITED, HTTP_REQUEST_DENIED -> Socks5CommandStatus.FORBIDDEN;
          case CONNECTION_REFUSED -> Socks5CommandStatus.CONNECTION_REFUSED;
          case DESTINATION_IP_UNROUTABLE -> Socks5CommandStatus.NETWORK_UNREACHABLE;
          case DNS_TIMEOUT,
              DNS_ERROR,
              DESTINATION_NOT_FOUND,
              DESTINATION_UNAVAILABLE,
              CONNECTION_TERMINATED,
              CONNECTION_TIMEOUT ->
              Socks5CommandStatus.HOST_UNREACHABLE;
          case CONNECTION_LIMIT_REACHED,
              HTTP_REQUEST_ERROR,
              HTTP_UPGRADE_FAILED,
              PROXY_INTERNAL_ERROR,
              PROXY_CONFIGURATION_ERROR,
              PROXY_LOOP_DETECTED ->
              Socks5CommandStatus.FAILURE;
        };
      }
    }
    return switch (head.status()) {
      case UNAUTHORIZED, FORBIDDEN, PROXY_UNAUTHORIZED -> Socks5CommandStatus.FORBIDDEN;
      case BAD_GATEWAY, GATEWAY_TIMEOUT -> Socks5CommandStatus.HOST_UNREACHABLE;
      default -> Socks5CommandStatus.FAILURE;
    };
  }
}
