package org.vexor.masque.local;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;

/// The user name and password that the clients of a [SocksServer] must present, with SOCKS
/// authentication (RFC 1929) or HTTP Basic authentication. `toString` omits the password.
public record SocksLogin(String user, String password) {
  /// Returns whether the given user name and password are correct. Both are compared in constant
  /// time.
  boolean matches(String givenUser, String givenPassword) {
    boolean userMatches = constantTimeEquals(user, givenUser);
    boolean passwordMatches = constantTimeEquals(password, givenPassword);
    return userMatches && passwordMatches;
  }

  private static boolean constantTimeEquals(String expected, String given) {
    return MessageDigest.isEqual(
        expected.getBytes(StandardCharsets.UTF_8), given.getBytes(StandardCharsets.UTF_8));
  }

  @Override
  public String toString() {
    return user;
  }
}
