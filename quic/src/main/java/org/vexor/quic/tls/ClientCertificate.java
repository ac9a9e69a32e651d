package org.vexor.quic.tls;

import io.netty.handler.ssl.ClientAuth;
import org.apiguardian.api.API;

/// Whether a server requests client certificates.
@API(status = API.Status.STABLE)
public enum ClientCertificate {
  /// No certificate is requested.
  IGNORED(ClientAuth.NONE),

  /// A certificate is requested, but clients without one are accepted as anonymous.
  REQUESTED(ClientAuth.OPTIONAL),

  /// Clients without a certificate are refused. In TLS 1.3 such a client first sees its handshake
  /// succeed, and the connection then closes with the alert certificate_required (116).
  REQUIRED(ClientAuth.REQUIRE);

  private final ClientAuth nettyClientAuth;

  ClientCertificate(ClientAuth nettyClientAuth) {
    this.nettyClientAuth = nettyClientAuth;
  }

  ClientAuth nettyClientAuth() {
    return nettyClientAuth;
  }
}
