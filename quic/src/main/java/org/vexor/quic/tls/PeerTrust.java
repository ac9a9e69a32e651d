package org.vexor.quic.tls;

import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;

/// Whom an endpoint takes a peer for, given the certificates it shows. In each case TLS has proved
/// that the peer holds the key of the first one.
public sealed interface PeerTrust {
  /// What the JVM trusts; a client also checks that the certificate names the server.
  record SystemAuthorities() implements PeerTrust {}

  /// These authorities and no others; a client also checks that the certificate names the server.
  ///
  /// @param orAnyClientKey servers only: also complete the handshake with any Ed25519 client key,
  ///   and report it by [PeerIdentity#untrustedIssuer]
  record Authorities(List<X509Certificate> roots, boolean orAnyClientKey) implements PeerTrust {
    public Authorities(List<X509Certificate> roots) {
      this(roots, false);
    }

    public Authorities {
      roots = List.copyOf(roots);
      if (roots.isEmpty()) {
        throw new IllegalArgumentException("at least one trusted CA certificate is required");
      }
    }
  }

  /// Exactly this Ed25519 key. Issuer, names, dates and the certificate's own signature mean
  /// nothing.
  record PinnedKey(Ed25519Key key) implements PeerTrust {}

  /// Any Ed25519 key: who the peer is, is told by the connection. What a Solana server wants, and a
  /// client that does not know its server's identity.
  record AnyKey() implements PeerTrust {}

  /// The certificates of a PEM file as authorities.
  static PeerTrust authorities(Path file) {
    return new Authorities(PemFiles.certificates(file));
  }

  /// For servers: the CAs of a PEM file, and any Ed25519 key for the application to authorize.
  static PeerTrust authoritiesOrAnyClientKey(Path file) {
    return new Authorities(PemFiles.certificates(file), true);
  }

  /// Whether keys are trusted instead of authorities.
  default boolean byKey() {
    return this instanceof PinnedKey || this instanceof AnyKey;
  }
}
