package org.vexor.masque.proxy.tunnel;

import org.apiguardian.api.API;
import org.vexor.masque.proxy.request.TunnelProtocol;

/// The tunnel types, as metrics and the access log distinguish them.
@API(status = API.Status.STABLE)
public enum TunnelKind {
  /// CONNECT-UDP to one target.
  UDP,
  /// CONNECT to a TCP target, or a forwarded HTTP request.
  TCP,
  /// CONNECT-IP.
  IP,
  /// Bound UDP: a public port on the proxy that exchanges datagrams with any peer.
  BIND;

  static TunnelKind of(TunnelProtocol protocol) {
    return protocol == TunnelProtocol.UDP ? UDP : TCP;
  }
}
