package org.vexor.masque.local;

import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.socksx.v5.Socks5CommandStatus;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;

/// Helpers that are shared by [HttpConnectHandler] and [HttpForwarding], which serve the HTTP
/// requests of local clients.
final class HttpRequests {
  /// The value of the `Proxy-Authenticate` field in a 407 response.
  static final String CHALLENGE = "Basic realm=\"vexor\"";

  private HttpRequests() {}

  /// Returns whether the value of a `Proxy-Authorization` field contains the required credentials,
  /// or true if none are required. Counts each authentication failure.
  static boolean authenticate(SocksServices services, String authorization) {
    boolean isAuthenticated =
        services.login().isEmpty()
            || parseBasic(authorization)
                .filter(
                    credentials ->
                        services.login().get().matches(credentials.user(), credentials.password()))
                .isPresent();
    if (!isAuthenticated) {
      services.counters().authenticationFailures.increment();
    }
    return isAuthenticated;
  }

  private static Optional<SocksLogin> parseBasic(String fieldValue) {
    if (!fieldValue.regionMatches(true, 0, "Basic ", 0, 6)) {
      return Optional.empty();
    }
    try {
      byte[] userAndPassword = Base64.getDecoder().decode(fieldValue.substring(6).strip());
      String[] parts = new String(userAndPassword, StandardCharsets.UTF_8).split(":", 2);
      return parts.length < 2 ? Optional.empty() : Optional.of(new SocksLogin(parts[0], parts[1]));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  /// Returns whether `text` has the form `HOST:PORT`. Checks only that the characters are allowed;
  /// the proxy validates the host and port.
  static boolean isHostAndPort(String text) {
    int colon = text.lastIndexOf(':');
    return colon > 0
        && colon < text.length() - 1
        && text.chars().allMatch(c -> c == '[' || c == ']' || SocksConnection.isHostCharacter(c));
  }

  /// Maps the SOCKS reply code of a tunnel that could not be opened to an HTTP status.
  static HttpResponseStatus toHttpStatus(Socks5CommandStatus failure) {
    if (failure.equals(Socks5CommandStatus.FORBIDDEN)) {
      return HttpResponseStatus.FORBIDDEN;
    }
    return failure.equals(Socks5CommandStatus.NETWORK_UNREACHABLE)
        ? HttpResponseStatus.SERVICE_UNAVAILABLE
        : HttpResponseStatus.BAD_GATEWAY;
  }
}
