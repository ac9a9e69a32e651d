package org.vexor.quic.tls;

import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.apiguardian.api.API;

/// The authenticated identity of a peer.
///
/// @param certificates the peer's certificate chain, leaf first; empty for a client without a
///   certificate
/// @param untrustedIssuer true if the server accepts both CA-issued certificates and plain Ed25519
///   keys, and the client presented no certificate that is valid under those CAs. At most the
///   client's key is then authenticated. False in all other trust modes
@API(status = API.Status.STABLE)
public record PeerIdentity(List<X509Certificate> certificates, boolean untrustedIssuer) {
  public PeerIdentity(List<X509Certificate> certificates) {
    this(certificates, false);
  }

  public PeerIdentity {
    certificates = List.copyOf(certificates);
  }

  /// Reads the identity of a completed handshake or a resumed session.
  static PeerIdentity of(SSLEngine engine) {
    boolean certificateRequested =
        engine.getUseClientMode() || engine.getNeedClientAuth() || engine.getWantClientAuth();
    if (!certificateRequested) {
      return new PeerIdentity(List.of());
    }
    try {
      return new PeerIdentity(
          Arrays.stream(engine.getSession().getPeerCertificates())
              .map(X509Certificate.class::cast)
              .toList());
    } catch (SSLPeerUnverifiedException e) {
      return new PeerIdentity(List.of());
    }
  }

  /// Returns the key of the leaf certificate, or empty if the peer sent no certificate or the key
  /// is not Ed25519.
  public Optional<Ed25519Key> ed25519() {
    return certificates.isEmpty() ? Optional.empty() : Ed25519Key.of(certificates.getFirst());
  }
}
