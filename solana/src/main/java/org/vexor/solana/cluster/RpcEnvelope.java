package org.vexor.solana.cluster;

import com.fasterxml.jackson.databind.JsonNode;

/// The answer of a node as people save it, envelope and all.
final class RpcEnvelope {
  private RpcEnvelope() {}

  /// @throws IllegalArgumentException with the node's words, when it answered an error
  static void requireNoError(JsonNode answer) {
    JsonNode error = answer.path("error");
    if (error.isObject() && error.has("message") && !answer.has("result")) {
      throw new IllegalArgumentException(
          "the content is an RPC error response: "
              + error.path("message").asText()
              + " (code "
              + error.path("code").asText()
              + "); fetch it again, or use another RPC node");
    }
  }
}
