package org.vexor.serve.stream.grpc;

import io.grpc.Context;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ServerChannel;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.net.SocketAddress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.vexor.netty.AcceptErrorHandler;
import org.vexor.serve.http.ConnectionActivity;
import org.vexor.serve.http.ConnectionLimit;

/// Applies a [ConnectionLimit] to grpc-java, which has no such limit of its own. Thread-safe.
final class GrpcConnections extends ServerStreamTracer.Factory {
  /// grpc-java exposes only the addresses of a call's connection.
  private record Addresses(@Nullable SocketAddress local, @Nullable SocketAddress remote) {}

  /// The context key of the event loop of a call's connection.
  static final Context.Key<Executor> EVENT_LOOP = Context.keyWithDefault("loop", Runnable::run);

  private final ConnectionLimit limit;
  private final Map<Addresses, Channel> connections = new ConcurrentHashMap<>();

  GrpcConnections(ConnectionLimit limit) {
    this.limit = limit;
  }

  /// Creates a listening channel that enforces the limit.
  ServerChannel newServerChannel(boolean isUnix) {
    ServerChannel serverChannel =
        isUnix ? new NioServerDomainSocketChannel() : new NioServerSocketChannel();
    serverChannel.pipeline().addLast(new AcceptErrorHandler(), new Acceptor());
    return serverChannel;
  }

  /// Health checks need no token and reflection clients keep their stream open, so neither protects
  /// its connection.
  @Override
  public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
    return method.startsWith("grpc.") ? new ServerStreamTracer() {} : new CallTracer();
  }

  private final class Acceptor extends ChannelInboundHandlerAdapter {
    @Override
    public void channelRead(ChannelHandlerContext context, Object accepted) {
      var connection = (Channel) accepted;
      if (!limit.admit(connection)) {
        // A normal close needs an event loop, which the connection does not have yet.
        connection.unsafe().closeForcibly();
        return;
      }
      var addresses =
          new Addresses(connection.localAddress(), UnixPeer.distinct(connection.remoteAddress()));
      connections.put(addresses, connection);
      var _ = connection.closeFuture().addListener(_ -> connections.remove(addresses, connection));
      context.fireChannelRead(connection);
    }
  }

  private final class CallTracer extends ServerStreamTracer {
    private @Nullable ConnectionActivity activity;

    private volatile Executor eventLoop = Runnable::run;

    /// A cancelled stream can close before its call starts.
    private boolean isClosed;

    @Override
    public Context filterContext(Context context) {
      return context.withValue(EVENT_LOOP, task -> eventLoop.execute(task));
    }

    @Override
    public synchronized void serverCallStarted(ServerCallInfo<?, ?> call) {
      Channel connection =
          connections.get(
              new Addresses(
                  call.getAttributes().get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR),
                  call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)));
      if (connection != null && !isClosed) {
        eventLoop = connection.eventLoop();
        activity = ConnectionActivity.of(connection);
        activity.beginCall();
      }
    }

    @Override
    public synchronized void streamClosed(Status status) {
      isClosed = true;
      if (activity != null) {
        if (status.getCode() == Status.Code.UNAUTHENTICATED) {
          activity.reject();
        }
        activity.endCall();
      }
    }
  }
}
