package org.vexor.masque.proxy.access;

import org.apiguardian.api.API;

/// The result of authenticating a client.
@API(status = API.Status.STABLE)
public sealed interface AccessDecision {
  /// The client is authenticated, or authentication is disabled.
  ///
  /// @param name the client's name in quotas and logs; empty if authentication is disabled
  record Granted(String name) implements AccessDecision {}

  /// The request has no authorization field, and the client has no accepted certificate.
  record Missing() implements AccessDecision {}

  /// The credentials in the request's authorization field are invalid.
  record Wrong() implements AccessDecision {}
}
