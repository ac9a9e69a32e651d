package org.vexor.serve.stream.grpc;

import io.grpc.BindableService;
import io.grpc.Codec;
import io.grpc.CompressorRegistry;
import io.grpc.DecompressorRegistry;
import io.grpc.InsecureServerCredentials;
import io.grpc.Server;
import io.grpc.ServerCredentials;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.TlsServerCredentials;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import io.grpc.util.AdvancedTlsX509KeyManager;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.vexor.base.MemoryBudget;
import org.vexor.base.Shutdown;
import org.vexor.base.net.UnixSocketFile;
import org.vexor.netty.BindErrors;
import org.vexor.quic.tls.TlsIdentity;
import org.vexor.runtime.health.Problem;
import org.vexor.runtime.io.FileFailure;
import org.vexor.runtime.status.CertificateExpiry;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.serve.http.ConnectionLimit;
import org.vexor.serve.http.Refusals;
import org.vexor.serve.stream.access.AccessControl;

/// The gRPC server for the stream services, with health checks and reflection. I/O runs on the
/// given event loops, and call handlers run on virtual threads. Thread-safe.
public final class GrpcServer implements AutoCloseable {
  private static final int MAX_CALLS_PER_CONNECTION = 256;
  private static final int KEEPALIVE_SECONDS = 30;
  private static final int IDLE_TIMEOUT_SECONDS = 120;
  private static final Duration SHUTDOWN_TIMEOUT = Duration.ofMillis(500);

  private final GrpcConfig config;
  private final HealthStatusManager health = new HealthStatusManager();

  /// The services whose health is reported. The empty name stands for the server as a whole.
  private final List<String> serviceNames = new ArrayList<>(List.of(""));

  private final AdvancedTlsX509KeyManager keyManager = new AdvancedTlsX509KeyManager();
  private final Refusals refusals = new Refusals();
  private final Server server;
  private volatile List<X509Certificate> certificates = List.of();
  private final CertificateExpiry expiry =
      new CertificateExpiry(() -> certificates, "renew --grpc-cert");

  /// Binds the port. The health service reports `NOT_SERVING` until [#setReady] is called.
  public GrpcServer(
      GrpcConfig config,
      EventLoopGroup eventLoops,
      AccessControl access,
      int maxConnections,
      List<ServerServiceDefinition> services)
      throws IOException {
    this.config = config;
    var connections = new GrpcConnections(new ConnectionLimit(maxConnections, refusals));
    reloadCertificate();
    ServerCredentials credentials =
        config.tls().isPresent()
            ? TlsServerCredentials.newBuilder().keyManager(keyManager).build()
            : InsecureServerCredentials.create();
    ThreadFactory handlerThreads = Thread.ofVirtual().name("grpc-call").factory();
    NettyServerBuilder builder =
        NettyServerBuilder.forAddress(config.address(), credentials)
            .bossEventLoopGroup(eventLoops)
            .workerEventLoopGroup(eventLoops)
            .channelFactory(() -> connections.newServerChannel(config.socketFile().isPresent()))
            .addStreamTracerFactory(connections)
            .withChildOption(ChannelOption.ALLOCATOR, ByteBufAllocator.DEFAULT)
            .executor(task -> handlerThreads.newThread(task).start())
            .addStreamTracerFactory(new CallSetup.ResetTracerFactory())
            .addStreamTracerFactory(
                new RequestBudget(
                    Math.max(
                        MemoryBudget.GRPC_PENDING_REQUESTS.bytes(), 2L * config.maxRequestBytes()),
                    config.maxRequestBytes(),
                    access::countRefusal))
            .flowControlWindow(
                Math.clamp(MemoryBudget.GRPC_WINDOWS.bytes() / maxConnections, 64 << 10, 1 << 20))
            .compressorRegistry(compressors())
            .decompressorRegistry(decompressors())
            // Above this size, grpc-java resets the stream without an error message. The size is
            // twice the request limit, so that most oversized requests reach
            // `DeferredErrorMarshaller`, which
            // refuses them with a message.
            .maxInboundMessageSize(2 * config.maxRequestBytes())
            .maxConcurrentCallsPerConnection(MAX_CALLS_PER_CONNECTION)
            .keepAliveTime(KEEPALIVE_SECONDS, TimeUnit.SECONDS)
            .keepAliveTimeout(KEEPALIVE_SECONDS, TimeUnit.SECONDS)
            .permitKeepAliveTime(0, TimeUnit.SECONDS)
            .permitKeepAliveWithoutCalls(true)
            .maxConnectionIdle(IDLE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
            .addService(health.getHealthService());
    var setup = new CallSetup(access, config.compression());
    for (ServerServiceDefinition service : services) {
      builder.addService(ServerInterceptors.intercept(service, setup));
      serviceNames.add(service.getServiceDescriptor().getName());
    }
    builder.addService(ServerInterceptors.intercept(ProtoReflectionServiceV1.newInstance(), setup));
    builder.addService(ServerInterceptors.intercept(reflectionV1alpha(), setup));
    setReady(_ -> false);
    server =
        config.address() instanceof InetSocketAddress tcp
            ? startTcp(builder, tcp)
            : startUnix(builder);
  }

  private static Server startTcp(NettyServerBuilder builder, InetSocketAddress address)
      throws IOException {
    try {
      return builder.build().start();
    } catch (IOException e) {
      throw new IOException(
          "--grpc: " + BindErrors.describe(address, Objects.requireNonNullElse(e.getCause(), e)),
          e);
    }
  }

  private Server startUnix(NettyServerBuilder builder) throws IOException {
    UnixSocketFile file = config.socketFile().orElseThrow();
    file.prepare();
    // Netty would warn about the unknown option for each connection.
    Server unix =
        builder
            .withChildOption(ChannelOption.SO_KEEPALIVE, null)
            .addTransportFilter(UnixPeer.FILTER)
            .build();
    try {
      unix.start();
      file.restrict();
      return unix;
    } catch (IOException e) {
      unix.shutdownNow();
      throw new IOException(
          "--grpc: cannot bind %s: %s"
              .formatted(file.path(), Objects.requireNonNullElse(e.getCause(), e).getMessage()),
          e);
    }
  }

  /// The deprecated v1alpha reflection service, the only one that Python's grpcio-reflection
  /// supports.
  @SuppressWarnings("deprecation")
  private static BindableService reflectionV1alpha() {
    return io.grpc.protobuf.services.ProtoReflectionService.newInstance();
  }

  private static DecompressorRegistry decompressors() {
    var registry = DecompressorRegistry.getDefaultInstance();
    return ZstdCodec.IS_AVAILABLE ? registry.with(new ZstdCodec(), true) : registry;
  }

  static CompressorRegistry compressors() {
    var registry = CompressorRegistry.newEmptyInstance();
    List.of(Codec.Identity.NONE, new Codec.Gzip(), new ZstdCodec()).forEach(registry::register);
    return registry;
  }

  /// Reloads the TLS certificate and key, which new connections then use. After a failure the
  /// previous ones stay in use.
  public synchronized void reloadCertificate() throws IOException {
    if (config.tls().orElse(null) instanceof GrpcConfig.Tls(Path certificate, Path key)) {
      try {
        TlsIdentity identity = TlsIdentity.fromPem(certificate, key);
        if (!identity.certificates().equals(certificates)) {
          certificates = identity.certificates();
          keyManager.updateIdentityCredentials(
              certificates.toArray(X509Certificate[]::new), identity.privateKey());
        }
      } catch (IllegalArgumentException | UncheckedIOException e) {
        throw new IOException("--grpc-cert: " + FileFailure.explain(e), e);
      }
    }
  }

  /// The status row `certificate`; empty without TLS.
  public List<ComponentStatus> certificateStatus() {
    return config.tls().isPresent() ? expiry.status() : List.of();
  }

  /// Why clients reject the certificate: it has expired, or is not yet valid. Empty without TLS.
  public Optional<Problem> certificateProblem() {
    return config.tls().flatMap(_ -> expiry.invalidity());
  }

  /// Sets what `Health/Check` and `Health/Watch` report for each service name.
  public void setReady(Predicate<String> isReady) {
    serviceNames.forEach(
        name ->
            health.setStatus(
                name, isReady.test(name) ? ServingStatus.SERVING : ServingStatus.NOT_SERVING));
  }

  /// The bound address.
  public SocketAddress address() {
    return config.address() instanceof InetSocketAddress tcp
        ? new InetSocketAddress(tcp.getAddress(), server.getPort())
        : config.address();
  }

  /// The connections that were refused or evicted.
  public Refusals refusals() {
    return refusals;
  }

  /// Sends GOAWAY, waits briefly for calls to drain, and closes the connections.
  @Override
  public void close() {
    health.enterTerminalState();
    config.socketFile().ifPresent(UnixSocketFile::delete);
    if (!Shutdown.await(SHUTDOWN_TIMEOUT, server.shutdown()::awaitTermination)) {
      boolean _ = Shutdown.await(SHUTDOWN_TIMEOUT, server.shutdownNow()::awaitTermination);
    }
  }
}
