package org.vexor.masque;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioDatagramChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.vexor.masque.http.HttpVersion;
import org.vexor.masque.proxy.ProxyOptions;
import org.vexor.quic.Application;
import org.vexor.quic.ConnectRequest;
import org.vexor.quic.DatagramTransport;
import org.vexor.quic.EndpointOptions;
import org.vexor.quic.QuicClient;
import org.vexor.quic.QuicConnection;
import org.vexor.quic.QuicServer;
import org.vexor.quic.admission.ConnectionLimits;
import org.vexor.quic.tls.PeerTrust;
import org.vexor.quic.tls.TlsIdentity;
import org.vexor.quic.tls.TlsOptions;
import org.vexor.testkit.Await;

/// A test fixture ("lab") that provides event loops, TLS settings and QUIC endpoints on loopback.
/// Closing it closes all registered resources, in reverse order.
public final class MasqueLab implements AutoCloseable {
  public static final TlsIdentity SERVER_IDENTITY = TlsIdentity.solanaEphemeral(new SecureRandom());

  private static final long TIMEOUT_SECONDS = 20;

  private final EventLoopGroup loops =
      new MultiThreadIoEventLoopGroup(2, NioIoHandler.newFactory());
  private final List<Runnable> closeActions = Collections.synchronizedList(new ArrayList<>());

  public final DatagramTransport transport =
      DatagramTransport.of("nio", loops, NioDatagramChannel::new);

  public EventLoopGroup loops() {
    return loops;
  }

  /// Returns the loopback address with port 0, for binding to an ephemeral port.
  public static InetSocketAddress anyPort() {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
  }

  /// Returns the options of a proxy on an ephemeral port, with every HTTP version.
  public static ProxyOptions proxyOptions(String name, TlsOptions tls) {
    return new ProxyOptions(name, anyPort(), tls, 1, true, true, ProxyOptions.quic(100));
  }

  public static TlsOptions serverTls() {
    return TlsOptions.of(HttpVersion.HTTP_3.alpn()).withIdentity(SERVER_IDENTITY);
  }

  public static TlsOptions clientTls() {
    return TlsOptions.of(HttpVersion.HTTP_3.alpn())
        .withTrust(new PeerTrust.PinnedKey(SERVER_IDENTITY.ed25519().orElseThrow()));
  }

  public QuicServer server(EndpointOptions options, Application application) {
    return register(
        QuicServer.bind(
            transport, anyPort(), 1, serverTls(), options, ConnectionLimits.DEFAULT, application),
        QuicServer::close);
  }

  public QuicClient client(EndpointOptions options) {
    return register(
        QuicClient.bind(transport, anyPort(), 1, clientTls(), options), QuicClient::close);
  }

  public QuicConnection connect(EndpointOptions options, QuicServer server, Application application)
      throws Exception {
    return await(
        client(options)
            .connect(ConnectRequest.named(server.localAddress(), "localhost", application)));
  }

  /// Registers a resource to be closed with the lab.
  public <T> T register(T resource, Consumer<T> close) {
    closeActions.add(() -> close.accept(resource));
    return resource;
  }

  public static <T> T await(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }

  /// Waits for the event that `description` names.
  public static void await(String description, BooleanSupplier condition) {
    await(() -> description, condition);
  }

  public static void await(Supplier<String> description, BooleanSupplier condition) {
    // Shorter than QUIC's idle timeout, which would end a connection whose close was missed.
    Await.until(Duration.ofSeconds(TIMEOUT_SECONDS), description, condition::getAsBoolean);
  }

  @Override
  public void close() {
    closeActions.reversed().forEach(Runnable::run);
    loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
  }
}
