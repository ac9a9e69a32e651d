package org.vexor.masque.proxy.tunnel;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import org.apiguardian.api.API;
import org.vexor.masque.http.HttpVersion;

/// The access log record of a completed request.
///
/// @param version the HTTP version
/// @param kind `udp`, `tcp`, `ip` or `bind`; empty if the request was not admitted
/// @param client the client's address
/// @param user the authenticated name; empty without authentication
/// @param target the requested target; present only if logging of targets is enabled
/// @param status the response status; 0 if no response was sent
/// @param end how the tunnel ended, or why the request was refused
/// @param toTargetBytes payload bytes sent to the target
/// @param toClientBytes payload bytes sent to the client
/// @param durationNs the time from the request to the end of the tunnel
/// @param assigned the addresses of an IP tunnel, or the public address and port of bound UDP
@API(status = API.Status.STABLE)
public record TunnelRecord(
    HttpVersion version,
    String kind,
    InetSocketAddress client,
    String user,
    Optional<String> target,
    int status,
    String end,
    long toTargetBytes,
    long toClientBytes,
    long durationNs,
    List<String> assigned) {
  public TunnelRecord {
    assigned = List.copyOf(assigned);
  }

  /// Creates a record without assigned addresses.
  public TunnelRecord(
      HttpVersion version,
      String kind,
      InetSocketAddress client,
      String user,
      Optional<String> target,
      int status,
      String end,
      long toTargetBytes,
      long toClientBytes,
      long durationNs) {
    this(
        version,
        kind,
        client,
        user,
        target,
        status,
        end,
        toTargetBytes,
        toClientBytes,
        durationNs,
        List.of());
  }
}
