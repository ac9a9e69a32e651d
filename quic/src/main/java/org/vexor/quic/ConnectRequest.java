package org.vexor.quic;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import org.apiguardian.api.API;
import org.vexor.quic.tls.Ed25519Key;

/// The parameters of a connection attempt.
///
/// @param remote the server's address, which must be resolved
/// @param serverName the name that the server's certificate must have, if the client verifies
///   certificates against CAs
/// @param pin the server's expected public key, if the client authenticates servers by key
/// @param timeout the handshake timeout
/// @param application the protocol to run on the connection
@API(status = API.Status.STABLE)
public record ConnectRequest(
    InetSocketAddress remote,
    String serverName,
    Optional<Ed25519Key> pin,
    Duration timeout,
    Application application) {
  /// The default handshake timeout, which allows for two lost packets on a high-latency path.
  public static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(5);

  public ConnectRequest {
    if (remote.isUnresolved()) {
      throw new IllegalArgumentException(
          "host name " + remote.getHostString() + " is not resolved");
    }
    if (timeout.isNegative() || timeout.isZero()) {
      throw new IllegalArgumentException("the connect timeout must be positive, got " + timeout);
    }
  }

  /// Returns a request without a pinned key. A client that trusts CAs verifies that the server's
  /// certificate is valid for `serverName`; a client that trusts keys does not check the name.
  public static ConnectRequest named(
      InetSocketAddress remote, String serverName, Application application) {
    return new ConnectRequest(remote, serverName, Optional.empty(), DEFAULT_TIMEOUT, application);
  }

  /// Returns a request that accepts only a server with this key. The client must be configured to
  /// trust keys rather than CAs.
  public static ConnectRequest pinned(
      InetSocketAddress remote, Ed25519Key key, Application application) {
    return new ConnectRequest(
        remote, remote.getHostString(), Optional.of(key), DEFAULT_TIMEOUT, application);
  }

  public ConnectRequest withTimeout(Duration newTimeout) {
    return new ConnectRequest(remote, serverName, pin, newTimeout, application);
  }

  public ConnectRequest withApplication(Application newApplication) {
    return new ConnectRequest(remote, serverName, pin, timeout, newApplication);
  }
}
