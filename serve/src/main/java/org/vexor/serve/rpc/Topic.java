package org.vexor.serve.rpc;

/// What a client subscribes to.
///
/// @param params as JSON text, which takes less memory than a tree; empty if the request has none
record Topic(String method, String params) {
  boolean isSignature() {
    return method.equals("signatureSubscribe");
  }

  String unsubscribeMethod() {
    return method.replaceFirst("Subscribe$", "Unsubscribe");
  }
}
