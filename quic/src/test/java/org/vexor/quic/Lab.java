package org.vexor.quic;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.handler.codec.quic.SegmentedDatagramPacketAllocator;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.vexor.netty.PacketIoHandler;
import org.vexor.packet.PacketEngine;
import org.vexor.quic.admission.ConnectionLimits;
import org.vexor.quic.tls.Ed25519Key;
import org.vexor.quic.tls.TlsIdentity;
import org.vexor.quic.tls.TlsOptions;
import org.vexor.testkit.Await;

/// A test fixture that owns event loops and creates QUIC endpoints on them, by default on loopback.
/// Closing it closes the endpoints and stops the event loops.
public final class Lab implements AutoCloseable {
  public static final TlsIdentity SERVER_IDENTITY = TlsIdentity.solanaEphemeral(new SecureRandom());
  public static final TlsIdentity CLIENT_IDENTITY = TlsIdentity.solanaEphemeral(new SecureRandom());

  private static final long TIMEOUT_SECONDS = 20;

  private final EventLoopGroup loops;
  private final List<QuicEndpoint> endpoints = Collections.synchronizedList(new ArrayList<>());
  public final DatagramTransport transport;

  private Lab(EventLoopGroup loops, DatagramTransport transport) {
    this.loops = loops;
    this.transport = transport;
  }

  /// Returns a fixture that uses Netty's NIO transport.
  public static Lab nio() {
    var loops = new MultiThreadIoEventLoopGroup(2, NioIoHandler.newFactory());
    return new Lab(loops, DatagramTransport.of("nio", loops, NioDatagramChannel::new));
  }

  /// Returns a fixture with one of Vexor's packet engines per event loop. Endpoints are assigned to
  /// the event loops round-robin.
  public static Lab ports(String name, int loopCount, Supplier<PacketEngine> engines) {
    return ports(name, loopCount, new DefaultThreadFactory(name, true), engines);
  }

  /// Returns a fixture that uses Vexor's packet engines, on threads from this factory.
  public static Lab ports(
      String name, int loopCount, ThreadFactory threads, Supplier<PacketEngine> engines) {
    var loops =
        new MultiThreadIoEventLoopGroup(loopCount, threads, PacketIoHandler.newFactory(engines));
    return new Lab(loops, DatagramTransport.ports(name, loops));
  }

  /// Returns a fixture on the same event loops that uses generic segmentation offload (GSO). Call
  /// it before creating endpoints.
  Lab withSegments(SegmentedDatagramPacketAllocator segments) {
    return new Lab(loops, transport.withSegments(segments));
  }

  /// Returns the loopback address with port 0, which binds to any free port.
  public static InetSocketAddress anyPort() {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
  }

  public static Ed25519Key serverKey() {
    return SERVER_IDENTITY.ed25519().orElseThrow();
  }

  public QuicServer server(TlsOptions tls, EndpointOptions options, Application application) {
    return server(tls, options, ConnectionLimits.DEFAULT, application);
  }

  public QuicServer server(
      TlsOptions tls, EndpointOptions options, ConnectionLimits limits, Application application) {
    return serverAt(anyPort(), tls, options, limits, application);
  }

  public QuicServer serverAt(
      InetSocketAddress address,
      TlsOptions tls,
      EndpointOptions options,
      ConnectionLimits limits,
      Application application) {
    var server = QuicServer.bind(transport, address, 1, tls, options, limits, application);
    endpoints.add(server);
    return server;
  }

  public QuicClient client(TlsOptions tls, EndpointOptions options) {
    return clientAt(anyPort(), tls, options);
  }

  public QuicClient clientAt(InetSocketAddress address, TlsOptions tls, EndpointOptions options) {
    var client = QuicClient.bind(transport, address, 1, tls, options);
    endpoints.add(client);
    return client;
  }

  public static <T> T await(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }

  /// Waits until `condition` is true, and fails with the description after a timeout.
  public static void await(String description, BooleanSupplier condition) {
    // Shorter than QUIC's idle timeout, which would end a connection whose close was missed.
    Await.until(Duration.ofSeconds(TIMEOUT_SECONDS), () -> description, condition::getAsBoolean);
  }

  /// Registers an endpoint that was created elsewhere, so that it is closed with this fixture.
  public void alsoClose(QuicEndpoint endpoint) {
    endpoints.add(endpoint);
  }

  /// Runs a task on a connection's event loop.
  static <T> CompletionStage<T> runOnEventLoop(QuicConnection connection, Supplier<T> task) {
    return CompletableFuture.supplyAsync(task, connection.channel().eventLoop());
  }

  @Override
  public void close() {
    endpoints.reversed().forEach(QuicEndpoint::close);
    loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
  }
}
