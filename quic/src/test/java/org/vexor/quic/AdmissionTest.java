package org.vexor.quic;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.vexor.quic.admission.AdmissionOutcome;
import org.vexor.quic.admission.ConnectionLimits;
import org.vexor.quic.admission.RetryPolicy;
import org.vexor.quic.direct.PacketIntake;
import org.vexor.quic.tls.TlsOptions;

/// Tests a server's admission control with hand-built Initial packets: Retry tokens, handshake
/// timeouts and the memory limit for handshakes.
final class AdmissionTest {
  private static final int RECEIVE_TIMEOUT_MS = 5_000;
  private static final int CLIENTS_PER_SOCKET = 25;
  private static final byte[] NO_TOKEN = {};
  private static final ConnectionLimits ALWAYS_RETRY =
      ConnectionLimits.DEFAULT.withRetry(RetryPolicy.ALWAYS);

  private final Lab lab = Lab.nio();
  private final Random random = new Random(7);
  private DatagramSocket rawSocket;
  private InitialPacketBuilder packetBuilder;

  @BeforeEach
  void captureAClientHello() throws Exception {
    rawSocket = new DatagramSocket(0, InetAddress.getLoopbackAddress());
    rawSocket.setSoTimeout(RECEIVE_TIMEOUT_MS);
    QuicClient client = lab.client(TlsOptions.solana(Lab.CLIENT_IDENTITY), EndpointOptions.DEFAULT);
    var _ =
        client.connect(
            ConnectRequest.named(
                    new InetSocketAddress(rawSocket.getLocalAddress(), rawSocket.getLocalPort()),
                    "",
                    Application.sendOnly())
                .withTimeout(Duration.ofMillis(1)));
    packetBuilder = InitialPacketBuilder.capture(rawSocket);
  }

  @AfterEach
  void closeAll() {
    rawSocket.close();
    lab.close();
  }

  private QuicServer server(ConnectionLimits limits) {
    return lab.server(
        TlsOptions.solana(Lab.SERVER_IDENTITY),
        EndpointOptions.DEFAULT,
        limits,
        Application.sendOnly());
  }

  private byte[] randomConnectionId() {
    var id = new byte[PacketIntake.ID_BYTES];
    random.nextBytes(id);
    return id;
  }

  private static void send(DatagramSocket from, QuicServer to, byte[] packet) throws IOException {
    from.send(new DatagramPacket(packet, packet.length, to.localAddress()));
  }

  /// Receives the next Retry packet, whose first byte has the top four bits set. Other packets are
  /// skipped.
  private static InitialPacketBuilder.Retry receiveRetry(DatagramSocket socket) throws IOException {
    var packet = new DatagramPacket(new byte[2048], 2048);
    do {
      socket.receive(packet);
    } while ((packet.getData()[0] & 0xf0) != 0xf0);
    return InitialPacketBuilder.Retry.parse(packet.getData(), packet.getLength());
  }

  private InitialPacketBuilder.Retry requestRetry(QuicServer server) throws Exception {
    send(rawSocket, server, packetBuilder.initial(randomConnectionId(), NO_TOKEN));
    return receiveRetry(rawSocket);
  }

  private static void awaitCount(QuicServer server, AdmissionOutcome outcome, long count) {
    Lab.await(outcome + " count of " + count, () -> server.admission().count(outcome) == count);
  }

  @Test
  void admitsAClientAfterAddressValidation() throws Exception {
    QuicServer server = server(ALWAYS_RETRY);
    QuicConnection connection =
        Lab.await(
            lab.client(TlsOptions.solana(Lab.CLIENT_IDENTITY), EndpointOptions.DEFAULT)
                .connect(
                    ConnectRequest.pinned(
                        server.localAddress(), Lab.serverKey(), Application.sendOnly())));
    awaitCount(server, AdmissionOutcome.ESTABLISHED, 1);
    assertEquals(1, server.admission().count(AdmissionOutcome.RETRY_SENT));
    connection.close(0, "");
    Lab.await("the connection count to drop to 0", () -> server.admission().connections() == 0);
  }

  @Test
  void rejectsAReplayedToken() throws Exception {
    QuicServer server = server(ALWAYS_RETRY);
    InitialPacketBuilder.Retry retry = requestRetry(server);
    send(rawSocket, server, packetBuilder.initial(retry.connectionId(), retry.token()));
    awaitCount(server, AdmissionOutcome.ADMITTED, 1);
    send(rawSocket, server, packetBuilder.initial(randomConnectionId(), retry.token()));
    awaitCount(server, AdmissionOutcome.TOKEN_REPLAYED, 1);
    assertEquals(1, server.admission().count(AdmissionOutcome.ADMITTED));
  }

  @Test
  void aTokenFromAnotherAddressIsRefused() throws Exception {
    QuicServer server = server(ALWAYS_RETRY);
    InitialPacketBuilder.Retry retry = requestRetry(server);
    try (var otherAddressSocket = new DatagramSocket(0, InetAddress.getByName("127.0.0.2"))) {
      send(otherAddressSocket, server, packetBuilder.initial(retry.connectionId(), retry.token()));
      awaitCount(server, AdmissionOutcome.TOKEN_NOT_OURS, 1);
    }
    try (var otherPortSocket = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
      send(otherPortSocket, server, packetBuilder.initial(retry.connectionId(), retry.token()));
      awaitCount(server, AdmissionOutcome.TOKEN_NOT_OURS, 2);
    }
    assertEquals(0, server.admission().count(AdmissionOutcome.ADMITTED));
  }

  @Test
  void aForgedTokenIsRefused() throws Exception {
    QuicServer server = server(ALWAYS_RETRY);
    InitialPacketBuilder.Retry retry = requestRetry(server);
    byte[] tamperedToken = retry.token().clone();
    tamperedToken[20] ^= 1;
    send(rawSocket, server, packetBuilder.initial(retry.connectionId(), tamperedToken));
    awaitCount(server, AdmissionOutcome.TOKEN_NOT_OURS, 1);
    send(rawSocket, server, packetBuilder.initial(retry.connectionId(), new byte[30]));
    awaitCount(server, AdmissionOutcome.TOKEN_MALFORMED, 1);
    // A valid token also counts as malformed if the connection ID has the wrong length.
    send(rawSocket, server, packetBuilder.initial(new byte[8], retry.token()));
    awaitCount(server, AdmissionOutcome.TOKEN_MALFORMED, 2);
    assertEquals(0, server.admission().count(AdmissionOutcome.ADMITTED));
  }

  /// A client may present a token that it received from an earlier server at the same address.
  @Test
  void ignoresATokenOfAnotherServer() throws Exception {
    QuicServer server = server(ConnectionLimits.DEFAULT);
    send(rawSocket, server, packetBuilder.initial(randomConnectionId(), new byte[30]));
    awaitCount(server, AdmissionOutcome.ADMITTED, 1);
    send(rawSocket, server, packetBuilder.initial(randomConnectionId(), new byte[70]));
    awaitCount(server, AdmissionOutcome.ADMITTED, 2);
  }

  @Test
  void aForeignTokenGetsARetryWhenAddressValidationIsRequired() throws Exception {
    QuicServer server = server(ALWAYS_RETRY);
    send(rawSocket, server, packetBuilder.initial(new byte[8], new byte[30]));
    InitialPacketBuilder.Retry retry = receiveRetry(rawSocket);
    send(rawSocket, server, packetBuilder.initial(retry.connectionId(), retry.token()));
    awaitCount(server, AdmissionOutcome.ADMITTED, 1);
  }

  @Test
  void incompleteHandshakesTimeOut() throws Exception {
    QuicServer server =
        server(ConnectionLimits.DEFAULT.withHandshakeTimeout(Duration.ofMillis(200)));
    send(rawSocket, server, packetBuilder.initial(randomConnectionId(), NO_TOKEN));
    awaitCount(server, AdmissionOutcome.HANDSHAKE_TIMED_OUT, 1);
    assertEquals(0, server.admission().handshakes());
    Lab.await(
        "the handshake timeout to be counted",
        () -> server.counters().ended(CloseReason.Kind.HANDSHAKE_TIMEOUT) == 1);
    assertEquals(0, server.counters().open());
  }

  /// Each simulated client completes the Retry exchange and then stays silent, which leaves its
  /// handshake half open.
  @Test
  void tenThousandHalfOpenHandshakesStayWithinTheConfiguredMemory() throws Throwable {
    // Warm up class loading, the JIT compiler and buffer pools.
    serverWithHalfOpenHandshakes(200, 2_000);
    int capacity = 1_000;
    long growthBytes = measureMemoryGrowth(capacity);
    long allowedBytes = capacity * ConnectionLimits.HANDSHAKE_BYTES;
    assertTrue(
        growthBytes < allowedBytes,
        () -> "memory grew by " + growthBytes + " bytes; the limit is " + allowedBytes);
  }

  private long measureMemoryGrowth(int capacity) throws Throwable {
    long before = AllocatedMemory.bytes();
    QuicServer server = serverWithHalfOpenHandshakes(capacity, 10_000);
    long growthBytes = AllocatedMemory.bytes() - before;
    assertEquals(capacity, server.admission().handshakes());
    return growthBytes;
  }

  /// Starts a server whose memory limit allows `capacity` concurrent handshakes, lets `attempts`
  /// clients each start a handshake, and returns the server.
  private QuicServer serverWithHalfOpenHandshakes(int capacity, int attempts) throws Exception {
    ConnectionLimits limits =
        ALWAYS_RETRY
            .withHandshakes(attempts, attempts)
            .withHandshakeMemory(capacity * ConnectionLimits.HANDSHAKE_BYTES)
            .withHandshakeTimeout(Duration.ofMinutes(1));
    QuicServer server = server(limits);
    for (int i = 0; i < attempts; i += CLIENTS_PER_SOCKET) {
      // Use a new socket for each batch. Otherwise the responses to earlier clients would fill the
      // receive buffer, and Retry packets would be lost.
      try (var socket = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
        socket.setSoTimeout(RECEIVE_TIMEOUT_MS);
        for (int clientIndex = 0; clientIndex < CLIENTS_PER_SOCKET; clientIndex++) {
          send(socket, server, packetBuilder.initial(randomConnectionId(), NO_TOKEN));
        }
        for (int clientIndex = 0; clientIndex < CLIENTS_PER_SOCKET; clientIndex++) {
          InitialPacketBuilder.Retry retry = receiveRetry(socket);
          send(socket, server, packetBuilder.initial(retry.connectionId(), retry.token()));
        }
      }
    }
    awaitCount(server, AdmissionOutcome.ADMITTED, capacity);
    awaitCount(server, AdmissionOutcome.TOO_MANY_HANDSHAKES, attempts - capacity);
    return server;
  }
}
