package org.vexor.serve.rpc;

import com.fasterxml.jackson.databind.JsonNode;

/// A notification without its subscription ID.
///
/// @param result as JSON text, which all subscribers share
/// @param isFinal whether it ends the subscription
record Notification(String method, String result, boolean isFinal) {
  static final String SIGNATURE = "signatureNotification";

  /// Only the status of a signature is final, and not its receipt (Agave's
  /// rpc/src/rpc_subscriptions.rs).
  static Notification of(String method, JsonNode result) {
    return new Notification(
        method, result.toString(), method.equals(SIGNATURE) && result.path("value").has("err"));
  }
}
