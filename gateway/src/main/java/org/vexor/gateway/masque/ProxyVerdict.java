package org.vexor.gateway.masque;

import java.util.Optional;
import org.vexor.masque.http.HttpVersion;

/// The result of a proxy's health check.
///
/// @param version the HTTP version in use; empty without a connection
/// @param detail the reason; may be empty
public record ProxyVerdict(Kind kind, Optional<HttpVersion> version, String detail) {
  /// The result before the first check has finished.
  static final ProxyVerdict UNKNOWN =
      new ProxyVerdict(Kind.TRYING, Optional.empty(), "no response yet");

  /// The health of a proxy.
  public enum Kind {
    /// The first check has not finished.
    TRYING("connecting"),
    /// Tunnels work over the preferred HTTP version.
    READY("ready"),
    /// Tunnels work over a fallback HTTP version.
    DEGRADED("degraded"),
    /// The proxy is connected, but the target of the check does not respond.
    SILENT("degraded"),
    /// The proxy rejects the client's credentials.
    REFUSED("denied access"),
    /// No connection can be established.
    UNREACHABLE("unreachable");

    private final String label;

    Kind(String label) {
      this.label = label;
    }
  }

  /// Whether the proxy accepts tunnels.
  public boolean isUsable() {
    return kind == Kind.READY || kind == Kind.DEGRADED || kind == Kind.SILENT;
  }

  /// Whether the kind and the HTTP version are equal. A change of the detail alone is logged only
  /// for a fallback, whose cause is often known later.
  boolean hasSameState(ProxyVerdict other) {
    return kind == other.kind
        && version.equals(other.version)
        && (kind != Kind.DEGRADED || detail.equals(other.detail));
  }

  /// For example `ready over HTTP/3` or `unreachable: REASON`.
  @Override
  public String toString() {
    return kind.label
        + version.map(used -> " over " + used.label()).orElse("")
        + (detail.isEmpty() ? "" : ": " + detail);
  }
}
