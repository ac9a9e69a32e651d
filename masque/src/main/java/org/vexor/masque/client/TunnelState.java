package org.vexor.masque.client;

import java.util.List;
import org.apiguardian.api.API;
import org.vexor.masque.field.ProxyStatus;
import org.vexor.masque.http.HttpVersion;

/// The state of a [UdpTunnel].
@API(status = API.Status.STABLE)
public sealed interface TunnelState {
  /// Waiting for a connection, or for the proxy's response.
  record Opening() implements TunnelState {}

  /// The tunnel is open and carries payloads.
  ///
  /// @param version the HTTP version
  /// @param datagrams true if payloads are sent in QUIC DATAGRAM frames, false if they are sent in
  ///   capsules
  /// @param proxyStatus the entries of the response's `Proxy-Status` field, which can name the next
  ///   hop
  record Open(HttpVersion version, boolean datagrams, List<ProxyStatus> proxyStatus)
      implements TunnelState {
    public Open {
      proxyStatus = List.copyOf(proxyStatus);
    }
  }

  /// The tunnel was lost, and is being reopened.
  record Lost(String reason) implements TunnelState {}

  /// The proxy refused the tunnel. The request is retried with backoff.
  ///
  /// @param status the HTTP status code of the response
  /// @param proxyStatus the entries of the response's `Proxy-Status` field
  record Refused(int status, List<ProxyStatus> proxyStatus) implements TunnelState {
    public Refused {
      proxyStatus = List.copyOf(proxyStatus);
    }

    /// Describes the refusal, with the proxy's reason if it gave one.
    public String reason() {
      var text = new StringBuilder("the proxy answered ").append(status);
      for (ProxyStatus entry : proxyStatus) {
        entry.error().ifPresent(error -> text.append(", ").append(error));
        entry.rcode().ifPresent(code -> text.append(' ').append(code));
        entry.details().ifPresent(details -> text.append(" (").append(details).append(')'));
      }
      return text.toString();
    }
  }

  /// The tunnel or its client is closed.
  record Closed() implements TunnelState {}
}
