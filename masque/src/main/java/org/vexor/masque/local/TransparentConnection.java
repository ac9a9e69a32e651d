package org.vexor.masque.local;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.RejectedExecutionException;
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

/// Holds an intercepted TCP connection while a CONNECT request for its destination is pending. It
/// relays the connection if the proxy accepts the request, and resets the connection otherwise.
/// Confined to the connection's event loop.
final class TransparentConnection extends ChannelInboundHandlerAdapter {
  private final Channel connection;
  private final UdpTarget target;
  private final ListenerCounters counters;
  private final TunnelObserver listener;

  /// Bytes that were read before the proxy's response. Although auto-read is disabled, Netty's
  /// epoll transport reads pending bytes when the application shuts down its output.
  private final Deque<ByteBuf> earlyData = new ArrayDeque<>();

  private boolean isInputShutdown;
  private boolean isRelaying;

  /// Creates the handler for an intercepted connection.
  ///
  /// @param connection the connection, with auto-read disabled and half-closure allowed
  /// @param target the connection's original destination
  TransparentConnection(
      Channel connection, UdpTarget target, ListenerCounters counters, TunnelObserver listener) {
    this.connection = connection;
    this.target = target;
    this.counters = counters;
    this.listener = listener;
  }

  /// Returns the handler for the proxy's response to the CONNECT request.
  ResponseHandler responseHandler() {
    return new ProxyResponse();
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (isRelaying) {
      context.fireChannelRead(message);
    } else {
      earlyData.add((ByteBuf) message);
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    isInputShutdown |= event instanceof ChannelInputShutdownEvent;
    if (isRelaying) {
      context.fireUserEventTriggered(event);
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
    if (isRelaying) {
      context.fireExceptionCaught(cause);
    } else {
      var _ = context.close(); // there is no relay to notify yet
    }
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    earlyData.forEach(ByteBuf::release);
    earlyData.clear();
  }

  private void startRelay(TcpRelay relay) {
    isRelaying = true;
    relay.begin();
    ChannelHandlerContext context = connection.pipeline().context(this);
    if (context == null) {
      return; // already closed
    }
    while (!earlyData.isEmpty()) {
      context.fireChannelRead(earlyData.remove());
    }
    context.fireChannelReadComplete();
    if (isInputShutdown) {
      context.fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
    }
  }

  private void resetConnection() {
    counters.requestsFailed.increment();
    var _ = connection.close();
  }

  private void runOnConnectionLoop(Runnable task) {
    try {
      connection.eventLoop().execute(task);
    } catch (RejectedExecutionException _) {
      // The event loop has shut down, which closed the connection.
    }
  }

  /// Handles the proxy's response to the CONNECT request. Runs on the stream's event loop.
  private final class ProxyResponse implements ResponseHandler {
    @Override
    public StreamListener response(RequestStream stream, ResponseHead head) {
      listener.tcpResponse(target.toString(), head);
      if (head.isSuccess() && connection.isActive()) {
        TcpRelay relay = SocksConnect.newRelay(stream, connection, listener);
        listener.state(target, new TunnelState.Open(stream.version(), false, head.proxyStatus()));
        runOnConnectionLoop(() -> startRelay(relay));
        return relay;
      }
      stream.abort(StreamError.CANCELLED);
      if (!head.isSuccess()) {
        listener.state(target, new TunnelState.Refused(head.status(), head.proxyStatus()));
      }
      runOnConnectionLoop(TransparentConnection.this::resetConnection);
      return NoopStreamListener.STREAM;
    }

    @Override
    public void failed(RequestFailure failure) {
      if (failure.kind() != RequestFailure.Kind.CONNECTION) {
        listener.state(target, new TunnelState.Lost(failure.toString()));
      }
      runOnConnectionLoop(TransparentConnection.this::resetConnection);
    }
  }
}
