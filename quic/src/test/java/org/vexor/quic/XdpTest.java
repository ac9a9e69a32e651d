package org.vexor.quic;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.vexor.packet.Backend;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.batch.BatchEngine;
import org.vexor.packet.xdp.XdpEngine;
import org.vexor.packet.xdp.XdpOptions;
import org.vexor.quic.admission.ConnectionLimits;
import org.vexor.quic.tls.TlsOptions;
import org.vexor.testkit.Await;
import org.vexor.testkit.net.NetworkNamespace;
import org.vexor.testkit.net.RequiresRoot;
import org.vexor.testkit.net.VirtualHosts;
import org.vexor.testkit.net.VirtualHosts.Host;

/// Tests a connection whose server switches between AF_XDP and kernel sockets.
@RequiresRoot
final class XdpTest {
  private static final EngineOptions ENGINE_OPTIONS = EngineOptions.DEFAULT.withFrames(512, 256);

  /// How long the engine uses AF_XDP without a call of `confirm()` before it falls back to kernel
  /// sockets. This is long enough to connect and exchange data on a loaded machine.
  private static final int CONFIRMATION_TIMEOUT_SECONDS = 5;

  /// Returns a test fixture whose event loop and engine run in the host's network namespace.
  private static Lab lab(Host host, Supplier<PacketEngine> engine) {
    ThreadFactory threads = new DefaultThreadFactory(host.namespace(), true);
    return Lab.ports(
        host.namespace(),
        1,
        task -> threads.newThread(() -> runInNamespace(host, task)),
        () -> {
          try (var _ = NetworkNamespace.enter(host.path())) {
            return engine.get();
          }
        });
  }

  private static void runInNamespace(Host host, Runnable task) {
    try (var _ = NetworkNamespace.enter(host.path())) {
      task.run();
    }
  }

  @Test
  void aConnectionSurvivesTheMoveFromAfXdpToSocketsAndBack() throws Exception {
    var engine = new CompletableFuture<XdpEngine>();
    try (VirtualHosts hosts = VirtualHosts.create("quic-xdp");
        Lab serverLab =
            lab(
                hosts.left(),
                () -> {
                  XdpOptions options =
                      XdpOptions.on("v0")
                          .withRings(256, 256, 128)
                          .withConfirmation(CONFIRMATION_TIMEOUT_SECONDS);
                  XdpEngine xdp =
                      XdpEngine.open(options, new BatchEngine(ENGINE_OPTIONS), ENGINE_OPTIONS);
                  engine.complete(xdp);
                  return xdp;
                });
        Lab clientLab = lab(hosts.right(), () -> new BatchEngine(ENGINE_OPTIONS))) {
      QuicServer server =
          serverLab.serverAt(
              new InetSocketAddress(hosts.left().ipv4(), 9_000),
              TlsOptions.solana(Lab.SERVER_IDENTITY),
              EndpointOptions.DEFAULT,
              ConnectionLimits.DEFAULT,
              Recorder.application(new Recorder()));
      QuicClient client =
          clientLab.clientAt(
              new InetSocketAddress(hosts.right().ipv4(), 0),
              TlsOptions.solana(Lab.CLIENT_IDENTITY),
              EndpointOptions.DEFAULT);
      QuicConnection connection =
          Lab.await(
              client.connect(
                  ConnectRequest.pinned(
                      server.localAddress(), Lab.serverKey(), Application.sendOnly())));
      echoOver(Backend.AF_XDP, engine.join(), connection);
      echoOver(Backend.UDP, engine.join(), connection);
      engine.join().confirm();
      echoOver(Backend.AF_XDP, engine.join(), connection);
      assertTrue(connection.isOpen());
      assertEquals(1, server.counters().established());
    }
  }

  /// Repeats an echo exchange until one runs entirely while the engine uses this backend.
  private static void echoOver(Backend backend, XdpEngine engine, QuicConnection connection) {
    Await.until(
        "an echo over " + backend,
        () -> {
          boolean startedOnBackend = engine.report().backend() == backend;
          echo(connection);
          return startedOnBackend && engine.report().backend() == backend;
        });
  }

  private static void echo(QuicConnection connection) throws Exception {
    var recorder = new Recorder();
    byte[] sent = new byte[50_000];
    new Random(3).nextBytes(sent);
    QuicStream stream =
        Lab.await(connection.openStream(StreamKind.BIDIRECTIONAL, recorder.new Collector(false)));
    stream.finish(ByteBuffer.wrap(sent));
    stream.flush();
    Lab.await("the echoed stream", () -> !recorder.streams.isEmpty());
    assertArrayEquals(sent, recorder.streams.element());
  }
}
