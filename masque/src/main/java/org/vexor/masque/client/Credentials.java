package org.vexor.masque.client;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.apiguardian.api.API;
import org.vexor.masque.http.FieldLines;

/// The client's HTTP credentials. `toString` omits the secret.
@API(status = API.Status.STABLE)
public sealed interface Credentials {
  /// No credentials.
  record None() implements Credentials {
    @Override
    public FieldLines fields(boolean isExtendedConnect) {
      return FieldLines.EMPTY;
    }
  }

  /// A user name and password for HTTP Basic authentication (RFC 7617).
  record Basic(String user, String password) implements Credentials {
    public Basic {
      if (user.indexOf(':') >= 0) {
        throw new IllegalArgumentException(
            "a Basic authentication user name must not contain a colon");
      }
    }

    @Override
    public FieldLines fields(boolean isExtendedConnect) {
      byte[] userAndPassword = (user + ":" + password).getBytes(StandardCharsets.UTF_8);
      return authorizationFields(
          "Basic " + Base64.getEncoder().encodeToString(userAndPassword), isExtendedConnect);
    }

    @Override
    public String toString() {
      return "Basic for " + user;
    }
  }

  /// A bearer token (RFC 6750).
  record Bearer(String token) implements Credentials {
    public Bearer {
      if (token.isEmpty() || !token.chars().allMatch(c -> c > ' ' && c <= '~')) {
        throw new IllegalArgumentException(
            "a bearer token must consist of printable ASCII characters without spaces");
      }
    }

    @Override
    public FieldLines fields(boolean isExtendedConnect) {
      return authorizationFields("Bearer " + token, isExtendedConnect);
    }

    @Override
    public String toString() {
      return "Bearer";
    }
  }

  /// Returns the header fields that carry these credentials.
  ///
  /// Extended CONNECT gets both `Proxy-Authorization` and `Authorization`, because it addresses a
  /// resource on the proxy and implementations differ in which field they read. Plain CONNECT gets
  /// only `Proxy-Authorization`.
  ///
  /// @param isExtendedConnect true for Extended CONNECT, false for plain CONNECT
  FieldLines fields(boolean isExtendedConnect);

  private static FieldLines authorizationFields(String value, boolean isExtendedConnect) {
    FieldLines authorizationFields = FieldLines.EMPTY.with("proxy-authorization", value);
    return isExtendedConnect
        ? authorizationFields.with("authorization", value)
        : authorizationFields;
  }
}
