package org.vexor.quic.tls;

import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import org.apiguardian.api.API;

/// How a peer's certificate chain is verified. TLS always proves that the peer holds the private
/// key of the leaf certificate.
@API(status = API.Status.STABLE)
public sealed interface PeerTrust {
  /// Trusts the CAs in the JVM's trust store. Clients also verify the host name.
  record SystemAuthorities() implements PeerTrust {}

  /// Trusts only the CAs in `roots`. Clients also verify the host name.
  ///
  /// @param orAnyClientKey whether a server also accepts a client with any Ed25519 key, and marks
  ///   it with [PeerIdentity#untrustedIssuer]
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

  /// Trusts only this Ed25519 key, unless a client connection pins another key. The certificate's
  /// issuer, names, validity and signature are ignored.
  record PinnedKey(Ed25519Key key) implements PeerTrust {}

  /// Accepts any Ed25519 key, which the application can then read from the connection. This is for
  /// Solana servers, and for clients that do not know the server's identity in advance.
  record AnyKey() implements PeerTrust {}

  /// Trusts the CA certificates in a PEM file.
  static PeerTrust authorities(Path file) {
    return new Authorities(PemFiles.certificates(file));
  }

  /// Trusts the CA certificates in a PEM file, and also accepts a client with any Ed25519 key,
  /// which the application must then authorize itself. For servers only.
  static PeerTrust authoritiesOrAnyClientKey(Path file) {
    return new Authorities(PemFiles.certificates(file), true);
  }

  /// Returns whether trust is based on keys rather than CAs.
  default boolean byKey() {
    return this instanceof PinnedKey || this instanceof AnyKey;
  }
}
