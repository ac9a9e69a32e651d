package org.vexor.quic.tls;

import io.netty.handler.ssl.ClientAuth;

/// Whether a server requests client certificates.
public enum ClientCertificate {
  /// No certificate is requested.
  IGNORED(ClientAuth.NONE),

  /// A certificate is requested, and clients without one are anonymous, as on a Solana node.
  REQUESTED(ClientAuth.OPTIONAL),

  /// Clients without a certificate are refused. Their own handshake succeeds first, and the
  /// connection then closes with TLS alert 116.
  REQUIRED(ClientAuth.REQUIRE);

  private final ClientAuth netty;

  ClientCertificate(ClientAuth netty) {
    this.netty = netty;
  }

  ClientAuth netty() {
    return netty;
  }
}
