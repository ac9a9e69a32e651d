package org.vexor.quic;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.memory.MemoryNetwork;
import org.vexor.quic.admission.ConnectionLimits;
import org.vexor.quic.message.MessageReceiver;
import org.vexor.quic.message.MessageSender;
import org.vexor.quic.message.MessageSink;
import org.vexor.quic.tls.TlsIdentity;
import org.vexor.quic.tls.TlsOptions;

/// Checks at run time that QUIC works with an untested Netty version. This module calls private
/// members of Netty through reflection, and their behavior may change between versions. The test
/// connects a client to a server over an in-memory network, sends a message on a stream, waits for
/// its acknowledgement, and sends a datagram back.
final class SelfTest implements MessageHandler, MessageSender.Outcome<byte[]> {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final EngineOptions ENGINE_OPTIONS = new EngineOptions(2_048, 256, 128);
  private static final byte[] PAYLOAD = {1, 2, 3, 4};

  private final CompletableFuture<QuicConnection> accepted = new CompletableFuture<>();
  private final CompletableFuture<Boolean> messageReceived = new CompletableFuture<>();
  private final CompletableFuture<Boolean> datagramReceived = new CompletableFuture<>();
  private final CompletableFuture<Boolean> messageAcknowledged = new CompletableFuture<>();

  private SelfTest() {}

  /// Runs the test, and blocks until it ends.
  ///
  /// @param directIo whether packets bypass Netty's pipeline
  /// @return a description of the failure, or empty if the test passed
  static Optional<String> run(boolean directIo) {
    var test = new SelfTest();
    var network = new MemoryNetwork(0);
    InetSocketAddress loopbackAddress = Endpoint.loopback(0).toSocketAddress();
    TlsOptions tls = TlsOptions.solana(TlsIdentity.solanaEphemeral(new SecureRandom()));
    var serverApplication = new Application.Messages(_ -> test, PAYLOAD.length, TIMEOUT);
    try (PortLoops loops =
            PortLoops.start("quic-self-test", 2, () -> network.engine(ENGINE_OPTIONS));
        var server =
            new QuicServer(
                loops.transport(),
                loopbackAddress,
                1,
                tls,
                EndpointOptions.DEFAULT,
                ConnectionLimits.DEFAULT.withHandshakeTimeout(TIMEOUT),
                serverApplication,
                directIo);
        var client =
            new QuicClient(
                loops.transport(), loopbackAddress, 1, tls, EndpointOptions.DEFAULT, directIo)) {
      QuicConnection connection =
          await(
              client.connect(
                  ConnectRequest.named(
                          server.localAddress(),
                          "",
                          new Application.Handlers(
                              (opened, _) -> opened.onDatagrams(test::onDatagram)))
                      .withTimeout(TIMEOUT)));
      // The datagram tests the send path. A lost datagram is never retransmitted, whereas Netty
      // would retransmit lost stream data through its pipeline and so hide a fault in direct packet
      // I/O. The datagram is sent only after the message has shown that the connection works.
      boolean passed =
          connection.execute(() -> test.send(connection))
              && await(test.messageReceived)
              && await(test.messageAcknowledged)
              && await(test.accepted).sendDatagram(ByteBuffer.wrap(PAYLOAD))
              && await(test.datagramReceived);
      return passed ? Optional.empty() : Optional.of("self-test data was not delivered intact");
    } catch (RuntimeException | LinkageError e) {
      return Optional.of("self-test failed: " + e);
    }
  }

  private static <T> T await(CompletionStage<T> stage) {
    return stage.toCompletableFuture().orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS).join();
  }

  private void onDatagram(ByteBuf bytes) {
    datagramReceived.complete(Arrays.equals(PAYLOAD, ByteBufUtil.getBytes(bytes)));
  }

  private void send(QuicConnection connection) {
    MessageSender<byte[]> sender = connection.messages(1, this);
    connection.onTurn(sender::pollOutcomes);
    var _ = sender.offer(PAYLOAD, PAYLOAD, 0);
    sender.flush();
  }

  @Override
  public void opened(QuicConnection connection, MessageReceiver receiver) {
    accepted.complete(connection);
  }

  @Override
  public int allowance() {
    return Integer.MAX_VALUE;
  }

  @Override
  public void message(ByteBuffer bytes) {
    messageReceived.complete(bytes.equals(ByteBuffer.wrap(PAYLOAD)));
  }

  @Override
  public void refused(MessageSink.Refusal refusal) {
    messageReceived.complete(false);
  }

  @Override
  public void closed(QuicConnection connection, CloseReason reason) {
    messageReceived.complete(false);
  }

  @Override
  public void acknowledged(byte[] sent, long offeredNs) {
    messageAcknowledged.complete(true);
  }

  @Override
  public void stopped(byte[] sent, long offeredNs) {
    messageAcknowledged.complete(false);
  }
}
