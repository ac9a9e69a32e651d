package org.vexor.quic.tls;

import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;

/// How a peer's certificate chain is verified. TLS always proves that the peer holds the private
/// key of the leaf certificate.
public sealed interface PeerTrust {
  /// The JVM's trust store. Clients also verify the host name.
  record SystemAuthorities() implements PeerTrust {}

  /// Only these CAs. Clients also verify the host name.
  ///
  /// @param orAnyClientKey servers only: also accept any Ed25519 client key, and report it through
  ///   [PeerIdentity#untrustedIssuer]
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

  /// Only this Ed25519 key. The certificate's issuer, names, validity and signature are ignored.
  record PinnedKey(Ed25519Key key) implements PeerTrust {}

  /// Any Ed25519 key; the connection reports the peer's identity. For Solana servers, and clients
  /// that do not know the server's identity.
  record AnyKey() implements PeerTrust {}

  /// Trusts the CA certificates in a PEM file.
  static PeerTrust authorities(Path file) {
    return new Authorities(PemFiles.certificates(file));
  }

  /// For servers: the CAs of a PEM file, and any Ed25519 key for the application to authorize.
  static PeerTrust authoritiesOrAnyClientKey(Path file) {
    return new Authorities(PemFiles.certificates(file), true);
  }

  /// Whether trust is based on keys rather than CAs.
  default boolean byKey() {
    return this instanceof PinnedKey || this instanceof AnyKey;
  }
}
