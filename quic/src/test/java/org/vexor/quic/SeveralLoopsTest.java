package org.vexor.quic;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.channel.unix.UnixChannelOption;
import io.netty.handler.codec.quic.QuicPathEvent;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.select.PacketEngines;
import org.vexor.quic.admission.ConnectionLimits;
import org.vexor.quic.quiche.ChannelCalls;
import org.vexor.quic.tls.TlsOptions;
import org.vexor.testkit.Await;

/// Tests a server with two event loops that share a port, with clients whose ports change through
/// NAT rebinding.
final class SeveralLoopsTest {
  private static final int MIN_CLIENTS = 12;
  private static final int MAX_CLIENTS = 40;

  private final Lab lab = Lab.ports("udp", 2, () -> PacketEngines.local(EngineOptions.DEFAULT));
  private final List<SimulatedNat> nats = new ArrayList<>();

  @AfterEach
  void closeAll() {
    lab.close();
    nats.forEach(SimulatedNat::close);
  }

  /// Simulates a NAT for one client. It forwards packets between the client and the server, and
  /// [#rebind] changes the port that the server sees.
  private static final class SimulatedNat implements AutoCloseable {
    private final DatagramSocket clientFacingSocket =
        new DatagramSocket(0, InetAddress.getLoopbackAddress());
    private final InetSocketAddress server;
    private volatile DatagramSocket serverFacingSocket =
        new DatagramSocket(0, InetAddress.getLoopbackAddress());
    private volatile InetSocketAddress client = new InetSocketAddress(0);

    private SimulatedNat(InetSocketAddress server) throws IOException {
      this.server = server;
      Thread.ofVirtual().start(this::forwardToServer);
      startForwardingToClient(serverFacingSocket);
    }

    private InetSocketAddress address() {
      return new InetSocketAddress(
          clientFacingSocket.getLocalAddress(), clientFacingSocket.getLocalPort());
    }

    private void forwardToServer() {
      var packet = new DatagramPacket(new byte[2_048], 2_048);
      try {
        while (true) {
          packet.setLength(2_048);
          clientFacingSocket.receive(packet);
          client = (InetSocketAddress) packet.getSocketAddress();
          sendToServer(packet);
        }
      } catch (IOException e) {
        // The test closed the socket.
      }
    }

    /// Synchronized with [#rebind], which would otherwise close the socket during a send.
    private synchronized void sendToServer(DatagramPacket packet) throws IOException {
      serverFacingSocket.send(new DatagramPacket(packet.getData(), packet.getLength(), server));
    }

    private void startForwardingToClient(DatagramSocket from) {
      Thread.ofVirtual()
          .start(
              () -> {
                var packet = new DatagramPacket(new byte[2_048], 2_048);
                try {
                  while (true) {
                    packet.setLength(2_048);
                    from.receive(packet);
                    clientFacingSocket.send(
                        new DatagramPacket(packet.getData(), packet.getLength(), client));
                  }
                } catch (IOException e) {
                  // The socket was closed by a rebinding, or at the end of the test.
                }
              });
    }

    private synchronized void rebind() throws IOException {
      DatagramSocket old = serverFacingSocket;
      var next = new DatagramSocket(0, InetAddress.getLoopbackAddress());
      startForwardingToClient(next);
      serverFacingSocket = next;
      old.close();
    }

    @Override
    public void close() {
      clientFacingSocket.close();
      serverFacingSocket.close();
    }
  }

  @Test
  void routesPacketsToTheirConnectionAfterRebinding() throws Exception {
    var accepted = Collections.synchronizedList(new ArrayList<QuicConnection>());
    QuicServer server = bind(accepted);
    assertEquals(server.localAddresses().getFirst(), server.localAddresses().getLast());
    QuicClient client = lab.client(TlsOptions.solana(Lab.CLIENT_IDENTITY), EndpointOptions.DEFAULT);
    var connections = new ArrayList<QuicConnection>();
    Set<EventLoop> loops = new HashSet<>();
    // The kernel picks the event loop by a hash of the client's random port.
    while (connections.size() < (loops.size() < 2 ? MAX_CLIENTS : MIN_CLIENTS)) {
      var nat = new SimulatedNat(server.localAddress());
      nats.add(nat);
      connections.add(connect(client, nat));
      loops.add(accepted.getLast().channel().eventLoop());
    }
    assertEquals(2, loops.size(), "both event loops must have connections");
    for (int round = 0; round < 4; round++) {
      for (SimulatedNat nat : nats) {
        nat.rebind();
      }
      for (QuicConnection connection : connections) {
        echo(connection);
      }
    }
    assertTrue(connections.stream().allMatch(QuicConnection::isOpen));
    assertEquals(connections.size(), server.counters().established());
  }

  @Test
  void redirectsAMigratedPeerUntilItsLastConnectionCloses() throws Exception {
    var accepted = Collections.synchronizedList(new ArrayList<QuicConnection>());
    QuicServer server = bind(accepted);
    QuicClient client = lab.client(TlsOptions.solana(Lab.CLIENT_IDENTITY), EndpointOptions.DEFAULT);
    var nat = new SimulatedNat(server.localAddress());
    nats.add(nat);
    var connections = new ArrayList<QuicConnection>();
    for (int i = 0; i < 2; i++) {
      connections.add(connect(client, nat));
    }
    InetSocketAddress initialAddress = accepted.getFirst().remoteAddress();
    var migrations = accepted.stream().map(SeveralLoopsTest::migration).toList();
    nat.rebind();
    for (int i = 0; i < 2; i++) {
      QuicConnection connection = connections.get(i);
      CompletableFuture<Void> migration = migrations.get(i);
      Await.until(
          "the migration",
          () -> {
            echo(connection);
            return migration.isDone();
          });
    }
    QuicConnection last = accepted.getLast();
    DirectIoHandler handler = last.channel().parent().pipeline().get(DirectIoHandler.class);
    assumeTrue(handler.directIo(), "needs direct packet I/O");
    assertEquals(nat.serverFacingSocket.getLocalSocketAddress(), last.remoteAddress());
    var packet = new io.netty.channel.socket.DatagramPacket(Unpooled.EMPTY_BUFFER, initialAddress);
    for (QuicConnection closing : List.copyOf(accepted)) {
      closing.close(0, "");
      Await.until(() -> closing.channel().closeFuture().isDone());
      var sent =
          (io.netty.channel.socket.DatagramPacket)
              Lab.await(Lab.runOnEventLoop(last, () -> handler.migratedPeers().forward(packet)));
      assertEquals(closing.equals(last) ? initialAddress : last.remoteAddress(), sent.recipient());
    }
  }

  @Test
  void doesNotRedirectToAnAddressThatWasNotValidated() throws Exception {
    var accepted = Collections.synchronizedList(new ArrayList<QuicConnection>());
    QuicServer server = bind(accepted);
    var nat = new SimulatedNat(server.localAddress());
    nats.add(nat);
    QuicClient client = lab.client(TlsOptions.solana(Lab.CLIENT_IDENTITY), EndpointOptions.DEFAULT);
    connect(client, nat);
    QuicConnection peer = accepted.getFirst();
    DirectIoHandler handler = peer.channel().parent().pipeline().get(DirectIoHandler.class);
    assumeTrue(handler.directIo(), "needs direct packet I/O");
    var packet =
        new io.netty.channel.socket.DatagramPacket(Unpooled.EMPTY_BUFFER, peer.remoteAddress());
    InetSocketAddress local = server.localAddress();
    InetSocketAddress forged = nat.address();
    InetSocketAddress validated = new InetSocketAddress(InetAddress.ofLiteral("127.0.0.2"), 1);
    // A forged packet ends the read batch in which another address is validated.
    Supplier<Object> migrateAndSend =
        () -> {
          ChannelCalls.travelled(peer.channel(), ByteBuffer.allocateDirect(1_024), forged, local);
          peer.channel()
              .pipeline()
              .fireUserEventTriggered(new QuicPathEvent.PeerMigrated(local, validated));
          return handler.migratedPeers().forward(packet);
        };
    assertSame(packet, Lab.await(Lab.runOnEventLoop(peer, migrateAndSend)));
  }

  /// Connects through `nat`, and returns once the server has accepted the connection.
  private static QuicConnection connect(QuicClient client, SimulatedNat nat) throws Exception {
    var request = ConnectRequest.pinned(nat.address(), Lab.serverKey(), Application.sendOnly());
    QuicConnection connection = Lab.await(client.connect(request));
    echo(connection);
    return connection;
  }

  /// Completes when the peer's new address is validated. `remoteAddress()` changes earlier, with
  /// the first packet from there.
  private static CompletableFuture<Void> migration(QuicConnection connection) {
    var migrated = new CompletableFuture<Void>();
    connection
        .channel()
        .pipeline()
        .addLast(
            new ChannelInboundHandlerAdapter() {
              @Override
              public void userEventTriggered(ChannelHandlerContext context, Object event) {
                if (event instanceof QuicPathEvent.PeerMigrated) {
                  migrated.complete(null);
                }
              }
            });
    return migrated;
  }

  private QuicServer bind(List<QuicConnection> accepted) throws Exception {
    QuicServer server =
        QuicServer.bind(
            lab.transport.withOption(UnixChannelOption.SO_REUSEPORT, true),
            Lab.anyPort(),
            2,
            TlsOptions.solana(Lab.SERVER_IDENTITY),
            EndpointOptions.DEFAULT,
            ConnectionLimits.DEFAULT.withConnections(100, 100),
            new Application.Callbacks(
                connection -> {
                  accepted.add(connection);
                  return new Recorder();
                }));
    lab.alsoClose(server);
    return server;
  }

  private static void echo(QuicConnection connection) throws Exception {
    var recorder = new Recorder();
    QuicStream stream =
        Lab.await(connection.openStream(StreamKind.BIDIRECTIONAL, recorder.new Collector(false)));
    stream.finish(ByteBuffer.wrap(new byte[5_000]));
    stream.flush();
    Lab.await("the echoed stream", () -> !recorder.streams.isEmpty());
    assertEquals(5_000, recorder.streams.element().length);
  }
}
