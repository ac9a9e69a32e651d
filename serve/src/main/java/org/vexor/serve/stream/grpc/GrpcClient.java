package org.vexor.serve.stream.grpc;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ChannelCredentials;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.HttpConnectProxiedSocketAddress;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ProxiedSocketAddress;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.vexor.base.Shutdown;
import org.vexor.base.net.Connector;
import org.vexor.base.net.HttpProxy;
import org.vexor.base.net.Target;

/// A gRPC client channel with its own event loop thread. It connects when the first call is made.
/// Thread-safe.
public final class GrpcClient implements AutoCloseable {
  private static final int CONNECT_TIMEOUT_MS = 5_000;
  private static final int FLOW_CONTROL_WINDOW_BYTES = 8 << 20;
  private static final int MAX_MESSAGE_BYTES = 64 << 20;

  /// The keepalive interval: the shortest that gRPC servers permit by default.
  private static final int KEEPALIVE_MINUTES = 5;

  private final EventLoopGroup eventLoop;
  private final ManagedChannel channel;

  /// Creates a plaintext channel that sends no token.
  public GrpcClient(SocketAddress server) {
    this(server, InsecureChannelCredentials.create(), Optional.empty());
  }

  /// Creates a channel.
  ///
  /// @param server a [UnixDomainSocketAddress], or a TCP address whose host name is resolved when
  ///   the channel connects
  /// @param token sent in the `x-token` header of each call
  public GrpcClient(SocketAddress server, ChannelCredentials credentials, Optional<String> token) {
    NettyChannelBuilder builder = newBuilder(server, credentials);
    token.ifPresent(value -> builder.intercept(headerInterceptor("x-token", value)));
    eventLoop =
        new MultiThreadIoEventLoopGroup(
            1, new DefaultThreadFactory("vexor-grpc-client", true), NioIoHandler.newFactory());
    channel =
        builder
            .eventLoopGroup(eventLoop)
            .directExecutor()
            .disableRetry()
            .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MS)
            .withOption(ChannelOption.ALLOCATOR, ByteBufAllocator.DEFAULT)
            .flowControlWindow(FLOW_CONTROL_WINDOW_BYTES)
            .maxInboundMessageSize(MAX_MESSAGE_BYTES)
            .keepAliveTime(KEEPALIVE_MINUTES, TimeUnit.MINUTES)
            .build();
  }

  private static NettyChannelBuilder newBuilder(
      SocketAddress server, ChannelCredentials credentials) {
    if (server instanceof InetSocketAddress tcp) {
      var target = new Target(tcp.getHostString(), tcp.getPort(), Target.Kind.STREAM);
      return NettyChannelBuilder.forAddress(target.host(), target.port(), credentials)
          .channelType(NioSocketChannel.class)
          .proxyDetector(_ -> selectProxy(target));
    }
    return NettyChannelBuilder.forAddress(server, credentials)
        .channelType(NioDomainSocketChannel.class, UnixDomainSocketAddress.class)
        .withOption(ChannelOption.SO_KEEPALIVE, null)
        .overrideAuthority("localhost");
  }

  /// The HTTP proxy that [Connector#SYSTEM] selects for the target, or null to connect directly.
  /// gRPC calls this on a thread that may block.
  private static @Nullable ProxiedSocketAddress selectProxy(Target target) throws IOException {
    Optional<HttpProxy> route = Connector.SYSTEM.route(target);
    if (route.isEmpty()) {
      return null;
    }
    HttpProxy proxy = route.get();
    var address = new InetSocketAddress(proxy.host(), proxy.port());
    if (address.isUnresolved()) {
      throw proxy.failure("the host name does not resolve");
    }
    var builder =
        HttpConnectProxiedSocketAddress.newBuilder()
            .setProxyAddress(address)
            .setTargetAddress(InetSocketAddress.createUnresolved(target.host(), target.port()));
    proxy
        .credentials()
        .ifPresent(
            login ->
                builder
                    .setUsername(login.getUserName())
                    .setPassword(new String(login.getPassword())));
    return builder.build();
  }

  /// Returns an interceptor that adds a header to each call.
  private static ClientInterceptor headerInterceptor(String name, String value) {
    var headers = new Metadata();
    headers.put(CallSetup.headerKey(name), value);
    return MetadataUtils.newAttachHeadersInterceptor(headers);
  }

  /// Formats the code, the first line of the description and the root cause of a status, for an
  /// error message.
  public static String describe(Status status) {
    Throwable cause = status.getCause();
    return status.getCode()
        + (status.getDescription() == null
            ? ""
            : ": " + status.getDescription().lines().findFirst().orElse(""))
        + (cause == null
            ? ""
            : ": " + com.google.common.base.Throwables.getRootCause(cause).getMessage());
  }

  /// The channel, for generated stubs.
  public Channel channel() {
    return channel;
  }

  /// Starts a call, sends one request, and passes the responses to `listener`.
  ///
  /// @param listener receives each response on the event loop thread; blocking it applies
  ///   backpressure
  /// @return a future for the status with which the call ends
  public <Q, R> CompletableFuture<Status> subscribe(
      MethodDescriptor<Q, R> method, Q request, Consumer<R> listener) {
    var finalStatus = new CompletableFuture<Status>();
    ClientCall<Q, R> call = channel.newCall(method, CallOptions.DEFAULT);
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(R message) {
            listener.accept(message);
            call.request(1);
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            finalStatus.complete(status);
          }
        },
        new Metadata());
    call.request(1);
    call.sendMessage(request);
    if (method.getType().clientSendsOneMessage()) {
      call.halfClose();
    }
    return finalStatus;
  }

  /// Cancels all calls, closes the channel and stops its thread.
  @Override
  public void close() {
    boolean _ = Shutdown.await(Duration.ofSeconds(1), channel.shutdownNow()::awaitTermination);
    var _ = eventLoop.shutdownGracefully(100, 1_000, TimeUnit.MILLISECONDS);
  }
}
