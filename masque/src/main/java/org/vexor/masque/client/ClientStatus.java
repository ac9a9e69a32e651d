package org.vexor.masque.client;

import java.time.Instant;
import java.util.Locale;
import java.util.Optional;
import org.apiguardian.api.API;
import org.vexor.masque.http.HttpVersion;

/// A snapshot of the client's connection to its proxy.
///
/// @param phase the state of the connection
/// @param version the HTTP version in use; empty without a connection
/// @param reason why the connection is degraded or the proxy is unreachable; empty in other phases
/// @param since when the phase or version last changed
@API(status = API.Status.STABLE)
public record ClientStatus(
    Phase phase, Optional<HttpVersion> version, String reason, Instant since) {
  /// The state of the connection.
  public enum Phase {
    /// The first connection attempt is in progress.
    CONNECTING,
    /// Connected over the preferred HTTP version.
    READY,
    /// Connected, but over a fallback version or with a known problem.
    DEGRADED,
    /// Not connected; retrying.
    UNREACHABLE,
    /// The client is closed.
    CLOSED
  }

  /// Returns a summary such as `ready over HTTP/3` or `degraded over HTTP/2: reason`.
  @Override
  public String toString() {
    String versionSuffix = version.map(httpVersion -> " over " + httpVersion.label()).orElse("");
    String phaseName = phase.name().toLowerCase(Locale.ROOT);
    return phaseName + versionSuffix + (reason.isEmpty() ? "" : ": " + reason);
  }
}
