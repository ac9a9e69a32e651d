package org.vexor.serve.rpc;

import java.io.IOException;

/// The JSON-RPC methods of an [RpcServer]. Implementations are thread-safe and may block.
@FunctionalInterface
public interface RpcMethods {
  /// Runs one call.
  ///
  /// @throws RpcParams.Invalid if the parameters are invalid
  /// @throws IOException if the upstream node fails or returns an error
  RpcOutcome call(String method, RpcParams params) throws RpcParams.Invalid, IOException;

  /// Whether a method builds a response of several megabytes in memory. Only a few such calls run
  /// at a time.
  default boolean buildsLargeResponse(String method) {
    return false;
  }
}
