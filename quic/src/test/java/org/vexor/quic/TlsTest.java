package org.vexor.quic;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.URISyntaxException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.quic.tls.ClientCertificate;
import org.vexor.quic.tls.Ed25519Key;
import org.vexor.quic.tls.PeerIdentity;
import org.vexor.quic.tls.PeerTrust;
import org.vexor.quic.tls.TlsIdentity;
import org.vexor.quic.tls.TlsOptions;

/// Tests TLS identities and peer verification in real handshakes. The leaf certificates in the PEM
/// files are issued for `node.example` and 127.0.0.1, and are valid for a century.
final class TlsTest {
  private static final EndpointOptions OPTIONS = EndpointOptions.DEFAULT;
  private static final TlsOptions SERVER_TLS = TlsOptions.solana(Lab.SERVER_IDENTITY);
  private static final TlsOptions CLIENT_TLS = TlsOptions.solana(Lab.CLIENT_IDENTITY);
  private static final TlsOptions ANONYMOUS_TLS =
      TlsOptions.of(TlsOptions.SOLANA_TPU).withTrust(new PeerTrust.AnyKey());

  private final Lab lab = Lab.nio();
  private final Recorder serverSide = new Recorder();
  private final Recorder clientSide = new Recorder();

  @AfterEach
  void closeAll() {
    lab.close();
  }

  private static Path resource(String name) throws URISyntaxException {
    return Path.of(TlsTest.class.getResource("tls/" + name).toURI());
  }

  private ConnectRequest request(QuicServer server, Ed25519Key key) {
    return ConnectRequest.pinned(server.localAddress(), key, Recorder.application(clientSide));
  }

  private ConnectRequest requestByName(QuicServer server, String name) {
    return ConnectRequest.named(server.localAddress(), name, Recorder.application(clientSide));
  }

  private CloseReason expectConnectFailure(QuicClient client, ConnectRequest request) {
    var failure = assertThrows(ExecutionException.class, () -> Lab.await(client.connect(request)));
    return assertInstanceOf(ConnectException.class, failure.getCause()).reason();
  }

  @Test
  void refusesAServerWithoutThePinnedKey() {
    QuicServer server = lab.server(SERVER_TLS, OPTIONS, Recorder.application(serverSide));
    Ed25519Key wrongKey = TlsIdentity.solanaEphemeral(new SecureRandom()).ed25519().orElseThrow();
    CloseReason reason =
        expectConnectFailure(lab.client(CLIENT_TLS, OPTIONS), request(server, wrongKey));
    assertEquals(CloseReason.Kind.HANDSHAKE_FAILED, reason.kind());
    assertFalse(serverSide.opened.isDone());
  }

  @Test
  void servesAClientWithoutACertificateAsAnonymous() throws Exception {
    QuicServer server = lab.server(SERVER_TLS, OPTIONS, Recorder.application(serverSide));
    Lab.await(lab.client(ANONYMOUS_TLS, OPTIONS).connect(request(server, Lab.serverKey())));
    PeerIdentity peer = Lab.await(serverSide.opened).peer();
    assertEquals(List.of(), peer.certificates());
    assertEquals(Optional.empty(), peer.ed25519());
  }

  @Test
  void alertsAClientThatLacksARequiredCertificate() throws Exception {
    QuicServer server =
        lab.server(
            SERVER_TLS.withClientCertificate(ClientCertificate.REQUIRED),
            OPTIONS,
            Recorder.application(serverSide));
    QuicConnection connection =
        Lab.await(lab.client(ANONYMOUS_TLS, OPTIONS).connect(request(server, Lab.serverKey())));
    CloseReason reason = Lab.await(connection.closed());
    assertEquals(CloseReason.Kind.PEER_TLS, reason.kind());
    assertTrue(reason.toString().contains("(TLS alert certificate_required)"), reason.toString());
    // 0x174 is CRYPTO_ERROR (0x100) plus the TLS alert certificate_required (116); RFC 9001 §4.8.
    assertEquals(0x174, reason.code());
    assertFalse(serverSide.opened.isDone());
  }

  @Test
  void failsWithoutACommonAlpnProtocol() {
    QuicServer server = lab.server(SERVER_TLS, OPTIONS, Recorder.application(serverSide));
    QuicClient client = lab.client(CLIENT_TLS.withApplicationProtocols(List.of("other")), OPTIONS);
    CloseReason reason =
        expectConnectFailure(
            client, request(server, Lab.serverKey()).withTimeout(Duration.ofMillis(400)));
    assertTrue(
        reason.kind() == CloseReason.Kind.HANDSHAKE_TIMEOUT
            || reason.kind() == CloseReason.Kind.PEER_TLS,
        () -> "unexpected close reason: " + reason);
  }

  @ParameterizedTest
  @ValueSource(strings = {"ec", "ed25519", "rsa"})
  void authenticatesMutuallyWithPemIdentities(String keyType) throws Exception {
    TlsIdentity identity =
        TlsIdentity.fromPem(resource(keyType + ".pem"), resource(keyType + ".key"));
    TlsOptions tls =
        TlsOptions.of("test")
            .withIdentity(identity)
            .withTrust(PeerTrust.authorities(resource("authority.pem")))
            .withClientCertificate(ClientCertificate.REQUIRED);
    QuicServer server = lab.server(tls, OPTIONS, Recorder.application(serverSide));
    QuicClient client = lab.client(tls, OPTIONS);
    QuicConnection connection = Lab.await(client.connect(requestByName(server, "node.example")));
    assertEquals(identity.certificates(), connection.peer().certificates());
    assertEquals(identity.certificates(), Lab.await(serverSide.opened).peer().certificates());
    Lab.await(client.connect(requestByName(server, "127.0.0.1")));
    assertEquals(
        CloseReason.Kind.HANDSHAKE_FAILED,
        expectConnectFailure(client, requestByName(server, "other.example")).kind());
  }

  @Test
  void supportsP521Certificates() throws Exception {
    TlsIdentity identity = TlsIdentity.fromPem(resource("p521.pem"), resource("p521.key"));
    TlsOptions tls = TlsOptions.of("test");
    QuicServer server =
        lab.server(tls.withIdentity(identity), OPTIONS, Recorder.application(serverSide));
    QuicClient client =
        lab.client(tls.withTrust(PeerTrust.authorities(resource("root.pem"))), OPTIONS);
    QuicConnection connection = Lab.await(client.connect(requestByName(server, "node.example")));
    assertEquals(identity.certificates(), connection.peer().certificates());
  }

  @Test
  void distrustsAPrivateCaByDefault() throws Exception {
    TlsIdentity identity = TlsIdentity.fromPem(resource("ec.pem"), resource("ec.key"));
    TlsOptions tls = TlsOptions.of("test").withIdentity(identity);
    QuicServer server = lab.server(tls, OPTIONS, Recorder.application(serverSide));
    QuicClient client = lab.client(TlsOptions.of("test"), OPTIONS);
    assertEquals(
        CloseReason.Kind.HANDSHAKE_FAILED,
        expectConnectFailure(client, requestByName(server, "node.example")).kind());
  }

  @Test
  void sendsEarlyDataOnAResumedSession() throws Exception {
    QuicServer server =
        lab.server(
            SERVER_TLS.withResumption(true, true), OPTIONS, Recorder.application(serverSide));
    QuicClient client = lab.client(CLIENT_TLS.withResumption(true, true), OPTIONS);
    QuicConnection first = Lab.await(client.connect(request(server, Lab.serverKey())));
    // The server sends the session ticket right after the handshake, so the ticket has arrived by
    // the time a stream is echoed.
    QuicStream stream =
        Lab.await(first.openStream(StreamKind.BIDIRECTIONAL, clientSide.new Collector(false)));
    stream.finish(ByteBuffer.wrap(new byte[] {1}));
    stream.flush();
    Lab.await("the echoed stream", () -> !clientSide.streams.isEmpty());
    first.close(0, "");
    Lab.await(first.closed());

    var earlySender = new EarlySender();
    QuicConnection resumed =
        Lab.await(
            client.connect(
                request(server, Lab.serverKey())
                    .withApplication(new Application.Callbacks(_ -> earlySender))));
    assertTrue(earlySender.earlyDataOffered, "the resumed session must allow 0-RTT data");
    assertEquals(Optional.of(Lab.serverKey()), resumed.peer().ed25519());
    Lab.await("the 0-RTT stream", () -> serverSide.streams.size() == 2);
  }

  @Test
  void presentsANewIdentityInsteadOfResumingTheSession() throws Exception {
    var secondOnServer = new Recorder();
    var recorders = new ConcurrentLinkedQueue<>(List.of(serverSide, secondOnServer));
    QuicServer server =
        lab.server(SERVER_TLS, OPTIONS, new Application.Callbacks(_ -> recorders.remove()));
    QuicClient client = lab.client(CLIENT_TLS, OPTIONS);
    QuicConnection first = Lab.await(client.connect(request(server, Lab.serverKey())));
    QuicStream stream =
        Lab.await(first.openStream(StreamKind.BIDIRECTIONAL, clientSide.new Collector(false)));
    stream.finish(ByteBuffer.wrap(new byte[] {1}));
    stream.flush();
    Lab.await("the echo, and so the session ticket", () -> !clientSide.streams.isEmpty());

    TlsIdentity renewed = TlsIdentity.solanaEphemeral(new SecureRandom());
    client.updateTls(CLIENT_TLS.withIdentity(renewed));
    Lab.await(client.connect(request(server, Lab.serverKey())));
    assertEquals(renewed.ed25519(), Lab.await(secondOnServer.opened).peer().ed25519());
  }

  /// A cached session must not let a client that pins a different key connect to the server.
  @Test
  void doesNotResumeTheSessionOfAnotherKey() throws Exception {
    QuicServer server = lab.server(SERVER_TLS, OPTIONS, Recorder.application(serverSide));
    QuicClient client = lab.client(CLIENT_TLS, OPTIONS);
    Lab.await(client.connect(request(server, Lab.serverKey())));
    Ed25519Key wrongKey = TlsIdentity.solanaEphemeral(new SecureRandom()).ed25519().orElseThrow();
    assertEquals(
        CloseReason.Kind.HANDSHAKE_FAILED,
        expectConnectFailure(client, request(server, wrongKey)).kind());
  }

  @Test
  void writesTheKeyLogAndQlog(@TempDir Path directory) throws Exception {
    Path keyLog = directory.resolve("keys");
    QuicServer server = lab.server(SERVER_TLS, OPTIONS, Recorder.application(serverSide));
    QuicClient client =
        lab.client(CLIENT_TLS.withKeyLog(keyLog), OPTIONS.withQlog(directory.resolve("qlog")));
    QuicConnection connection = Lab.await(client.connect(request(server, Lab.serverKey())));
    connection.close(0, "");
    Lab.await(connection.closed());
    assertTrue(Files.readString(keyLog).contains("CLIENT_TRAFFIC_SECRET_0 "));
    try (var files = Files.list(directory.resolve("qlog"))) {
      assertTrue(files.anyMatch(file -> file.toString().endsWith(".qlog")));
    }
  }

  /// Sends a stream as 0-RTT data.
  private static final class EarlySender implements ConnectionHandler {
    private volatile boolean earlyDataOffered;

    @Override
    public void earlyDataReady(QuicConnection connection) {
      earlyDataOffered = true;
      connection
          .openStream(StreamKind.UNIDIRECTIONAL, StreamReceiver.DISCARD)
          .thenAccept(
              stream -> {
                stream.finish(ByteBuffer.wrap(new byte[] {2}));
                stream.flush();
              });
    }

    @Override
    public StreamReceiver streamOpened(QuicStream stream) {
      return StreamReceiver.DISCARD;
    }
  }
}
