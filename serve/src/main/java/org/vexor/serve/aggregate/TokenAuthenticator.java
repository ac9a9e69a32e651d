package org.vexor.serve.aggregate;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import org.vexor.serve.http.HttpCall;
import org.vexor.serve.http.ServerResponse;

/// Authenticates the aggregator's HTTP requests. [#apply] returns a 401 response, or empty if the
/// request may proceed. Clients send the token as a bearer token (RFC 6750), or as the Basic
/// password with any user name (RFC 7617), as browsers do. `/livez` requires no token, and
/// [#toString] omits both tokens.
///
/// @param reportToken the token for [Uplink#PATH], on which nodes send their reports
/// @param readToken the token for all other paths
public record TokenAuthenticator(String reportToken, String readToken)
    implements Function<HttpCall, Optional<ServerResponse>> {
  private static final ServerResponse UNAUTHORIZED =
      ServerResponse.of(
              "text/plain; charset=utf-8",
              "authentication required: use the token as a bearer token or as the password\n")
          .withStatus(401)
          .withHeader("WWW-Authenticate", "Basic realm=\"vexor aggregate\", charset=\"UTF-8\"");

  /// Creates an authenticator.
  ///
  /// @throws IllegalArgumentException if a token is empty
  public TokenAuthenticator {
    if (reportToken.isEmpty() || readToken.isEmpty()) {
      throw new IllegalArgumentException("the report token and the read token must not be empty");
    }
  }

  @Override
  public Optional<ServerResponse> apply(HttpCall call) {
    String[] schemeAndCredentials = call.header("Authorization").orElse("").split(" ", 2);
    String token = call.path().equals(Uplink.PATH) ? reportToken : readToken;
    boolean isAuthenticated =
        schemeAndCredentials.length == 2
            && switch (schemeAndCredentials[0].toLowerCase(Locale.ROOT)) {
              case "bearer" -> matches(schemeAndCredentials[1], token);
              case "basic" -> matches(basicPassword(schemeAndCredentials[1]), token);
              default -> false;
            };
    return isAuthenticated || call.path().equals("/livez")
        ? Optional.empty()
        : Optional.of(UNAUTHORIZED);
  }

  private static boolean matches(String presented, String token) {
    return MessageDigest.isEqual(
        presented.getBytes(StandardCharsets.UTF_8), token.getBytes(StandardCharsets.UTF_8));
  }

  private static String basicPassword(String credentials) {
    try {
      String text = new String(Base64.getDecoder().decode(credentials), StandardCharsets.UTF_8);
      return text.substring(text.indexOf(':') + 1);
    } catch (IllegalArgumentException e) {
      return ""; // Invalid Base64. Tokens are never empty, so authentication fails.
    }
  }

  @Override
  public String toString() {
    return "TokenAuthenticator";
  }
}
