package org.vexor.masque.proxy.tunnel;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import org.vexor.masque.http.HttpVersion;

/// One request in the access log, when it is over.
///
/// @param version of HTTP
/// @param kind `udp`, `tcp`, `ip`, `bind`, or empty when it did not get so far
/// @param client where it came from
/// @param user who the client proved to be; empty when it did not have to
/// @param target only where the configuration asks for it
/// @param status of the answer; 0 when there was none
/// @param end how it ended, in words
/// @param toTargetBytes payload
/// @param toClientBytes payload
/// @param durationNs from the request on
/// @param assigned the addresses of an IP tunnel, or the public address and port of bound UDP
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

  /// A record without assigned addresses.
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
