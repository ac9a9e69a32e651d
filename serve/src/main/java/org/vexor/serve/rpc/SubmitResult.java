package org.vexor.serve.rpc;

/// The result of submitting a transaction.
public sealed interface SubmitResult {
  /// The transaction will be sent, or had already been submitted.
  record Accepted() implements SubmitResult {}

  /// The transaction will not be sent.
  record Refused(String reason) implements SubmitResult {}
}
