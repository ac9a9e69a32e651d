package org.vexor.base.net;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Optional;

/// Selects the route of outbound connections. Implementations are thread-safe and may block.
@FunctionalInterface
public interface Router {
  /// Returns the proxy for a new connection, or empty to connect directly.
  ///
  /// @throws IllegalArgumentException if the configured proxy is invalid; the caller must not
  ///   connect directly instead
  Optional<HttpProxy> route(Target target);

  /// Resolves the name of a target that is also contacted over UDP.
  default InetAddress resolve(Target target) throws UnknownHostException {
    try {
      return InetAddress.getByName(target.host());
    } catch (UnknownHostException _) {
      throw new UnknownHostException("host name '" + target.host() + "' does not resolve");
    }
  }
}
