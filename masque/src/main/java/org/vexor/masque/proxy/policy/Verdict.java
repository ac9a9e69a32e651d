package org.vexor.masque.proxy.policy;

/// The result of checking a destination.
public sealed interface Verdict {
  /// It is allowed.
  record Allowed() implements Verdict {}

  /// It is denied.
  ///
  /// @param why safe to return to the client: it names a kind of range, never the operator's rule
  record Denied(String why) implements Verdict {}
}
