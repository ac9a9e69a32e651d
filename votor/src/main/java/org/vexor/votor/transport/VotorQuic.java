package org.vexor.votor.transport;

import java.time.Duration;
import org.vexor.quic.EndpointOptions;
import org.vexor.quic.tls.ClientCertificate;
import org.vexor.quic.tls.Ed25519Key;
import org.vexor.quic.tls.PeerTrust;
import org.vexor.quic.tls.TlsIdentity;
import org.vexor.quic.tls.TlsOptions;
import org.vexor.solana.crypto.Keypair;

/// The QUIC and TLS settings shared by the Votor client and server.
final class VotorQuic {

  private static final int PACKET_BYTES = 1_280;
  private static final int DATAGRAM_QUEUE_CAPACITY = 1_024;

  /// Datagrams only: no streams, no path MTU discovery and no connection migration.
  static final EndpointOptions OPTIONS =
      EndpointOptions.DEFAULT
          .withIdleTimeout(Duration.ofSeconds(5))
          .withPathMtu(PACKET_BYTES, false)
          .withStreams(0, 0)
          .withDatagramQueue(DATAGRAM_QUEUE_CAPACITY)
          .withMigration(false);

  private VotorQuic() {}

  /// Returns TLS options that present `identity` and accept any peer key. The caller must check the
  /// peer's key.
  static TlsOptions tls(Keypair identity) {
    Ed25519Key key = Ed25519Key.of(identity.publicKey().bytes());
    return TlsOptions.of(TlsOptions.SOLANA_VOTOR)
        .withIdentity(TlsIdentity.solana(identity.privateKey(), key))
        .withTrust(new PeerTrust.AnyKey())
        .withClientCertificate(ClientCertificate.REQUESTED)
        .withResumption(false, false);
  }
}
