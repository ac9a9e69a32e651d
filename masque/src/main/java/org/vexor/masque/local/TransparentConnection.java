package org.vexor.masque.local;

import io.netty.channel.Channel;
import org.vexor.masque.client.TunnelState;
import org.vexor.masque.http.NoopStreamListener;
import org.vexor.masque.http.RequestFailure;
import org.vexor.masque.http.RequestStream;
import org.vexor.masque.http.ResponseHandler;
import org.vexor.masque.http.ResponseHead;
import org.vexor.masque.http.StreamError;
import org.vexor.masque.http.StreamListener;
import org.vexor.masque.relay.TcpRelay;
import org.vexor.masque.uri.UdpTarget;

/// Handles the proxy's response for an intercepted TCP connection. It relays the connection if the
/// proxy accepts the CONNECT request, and resets the connection otherwise.
final class TransparentConnection implements ResponseHandler {
  private final Channel connection;
  private final UdpTarget target;
  private final ListenerCounters counters;
  private final TunnelObserver listener;

  /// @param connection the connection, with auto-read disabled and half-closure allowed
  /// @param target the connection's original destination
  TransparentConnection(
      Channel connection, UdpTarget target, ListenerCounters counters, TunnelObserver listener) {
    this.connection = connection;
    this.target = target;
    this.counters = counters;
    this.listener = listener;
  }

  @Override
  public StreamListener response(RequestStream stream, ResponseHead head) {
    listener.tcpResponse(target.toString(), head);
    if (head.isSuccess() && connection.isActive()) {
      TcpRelay relay = SocksConnect.newRelay(stream, connection, listener);
      listener.state(target, new TunnelState.Open(stream.version(), false, head.proxyStatus()));
      relay.begin();
      return relay;
    }
    stream.abort(StreamError.CANCELLED);
    if (!head.isSuccess()) {
      listener.state(target, new TunnelState.Refused(head.status(), head.proxyStatus()));
    }
    resetConnection();
    return NoopStreamListener.STREAM;
  }

  @Override
  public void failed(RequestFailure failure) {
    if (failure.kind() != RequestFailure.Kind.CONNECTION) {
      listener.state(target, new TunnelState.Lost(failure.toString()));
    }
    resetConnection();
  }

  private void resetConnection() {
    counters.requestsFailed.increment();
    var _ = connection.close();
  }
}
