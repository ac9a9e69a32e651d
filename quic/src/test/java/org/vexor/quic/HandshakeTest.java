package org.vexor.quic;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.quic.tls.TlsOptions;

/// Tests the size of the ClientHello, and closing a connection right after its handshake.
final class HandshakeTest {
  @ParameterizedTest
  @ValueSource(strings = {TlsOptions.SOLANA_TPU, TlsOptions.SOLANA_VOTOR})
  void theClientHelloToAValidatorFitsOnePacket(String protocol) throws Exception {
    try (Lab lab = Lab.nio();
        var listener = new DatagramSocket(Lab.anyPort())) {
      listener.setSoTimeout(20_000);
      TlsOptions tls =
          TlsOptions.solana(Lab.CLIENT_IDENTITY).withApplicationProtocols(List.of(protocol));
      var address = (InetSocketAddress) listener.getLocalSocketAddress();
      var _ =
          lab.client(tls, EndpointOptions.DEFAULT)
              .connect(ConnectRequest.pinned(address, Lab.serverKey(), Application.sendOnly()));
      assertTrue(InitialPacketBuilder.capture(listener).hasWholeClientHello());
    }
  }

  /// The event loop stalls until the handshake's probe timeout (PTO) is overdue, and the connection
  /// is then closed. Before Netty 4.2.22, such a close sent acknowledgements in an endless loop.
  @Test
  void closeDoesNotHangWhenTheProbeTimeoutIsOverdue() throws Exception {
    try (Lab servers = Lab.nio();
        Lab clients = Lab.nio()) {
      QuicServer server =
          servers.server(
              TlsOptions.solana(Lab.SERVER_IDENTITY),
              EndpointOptions.DEFAULT,
              Application.sendOnly());
      QuicClient client =
          clients.client(TlsOptions.solana(Lab.CLIENT_IDENTITY), EndpointOptions.DEFAULT);
      var request =
          ConnectRequest.pinned(server.localAddress(), Lab.serverKey(), Application.sendOnly())
              .withTimeout(Duration.ofSeconds(20));
      for (int i = 0; i < 5; i++) {
        var _ = Lab.await(client.connect(request).thenCompose(HandshakeTest::stallAndClose));
      }
      Lab.await("all connections to close", () -> client.counters().open() == 0);
    }
  }

  private static CompletionStage<CloseReason> stallAndClose(QuicConnection connection) {
    connection
        .channel()
        .eventLoop()
        .execute(
            () -> {
              LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(300));
              connection.close(0, "no longer needed");
            });
    return connection.closed();
  }
}
