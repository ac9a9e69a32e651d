package org.vexor.serve.rpc;

/// The result of submitting a transaction.
public sealed interface Submitted {
  /// It will be sent, or is a duplicate.
  record Accepted() implements Submitted {}

  /// It will not be sent.
  record Refused(String why) implements Submitted {}
}
