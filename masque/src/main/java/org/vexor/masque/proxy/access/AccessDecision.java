package org.vexor.masque.proxy.access;

/// The result of authenticating a client.
public sealed interface AccessDecision {
  /// The client is admitted.
  ///
  /// @param name the client's name in quotas and logs; empty if authentication is disabled
  record Granted(String name) implements AccessDecision {}

  /// The client presented no credentials.
  record Missing() implements AccessDecision {}

  /// The credentials are invalid.
  record Wrong() implements AccessDecision {}
}
