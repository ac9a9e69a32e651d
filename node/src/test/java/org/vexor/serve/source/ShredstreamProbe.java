package org.vexor.serve.source;

import io.grpc.TlsServerCredentials;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import org.vexor.packet.Endpoint;
import org.vexor.solana.crypto.Ed25519Signer;
import org.vexor.solana.crypto.Keypair;

/// Gives other packages' tests access to both sides of a login to Jito's ShredStream service over
/// TLS: an instance runs a fake server (a block engine), and [#logIn] is the client.
public final class ShredstreamProbe implements AutoCloseable {
  private final FakeBlockEngine engine;

  /// Starts a fake block engine that accepts logins with `clientKeypair`. The two files hold its
  /// TLS certificate and private key.
  public ShredstreamProbe(Keypair clientKeypair, Path certificateFile, Path privateKeyFile)
      throws IOException {
    engine =
        new FakeBlockEngine(
            clientKeypair.publicKey(),
            TlsServerCredentials.create(certificateFile.toFile(), privateKeyFile.toFile()));
  }

  public int port() {
    return engine.address().getPort();
  }

  /// Logs in, and sends one heartbeat. The heartbeat asks for the shreds of an arbitrary region, to
  /// be sent to the discard port (9).
  public static void logIn(String host, int port, Keypair clientKeypair) throws IOException {
    var server = InetSocketAddress.createUnresolved(host, port);
    try (var session = new ShredstreamSession(server, new Ed25519Signer(clientKeypair))) {
      var _ = session.heartbeat(Endpoint.loopback(9), List.of("ny"));
    }
  }

  @Override
  public void close() {
    engine.close();
  }
}
