package org.vexor.serve.rpc;

import io.netty.channel.EventLoop;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// The JSON-RPC methods of an [RpcServer]. Implementations are thread-safe and may block.
@FunctionalInterface
public interface RpcMethods {
  /// Runs one call.
  ///
  /// @throws RpcParams.Invalid if the parameters are invalid
  /// @throws IOException if the upstream node fails or returns an error
  RpcOutcome call(String method, RpcParams params) throws RpcParams.Invalid, IOException;

  /// The part of a call that remains after [#prepare].
  @FunctionalInterface
  interface Completion {
    RpcOutcome run() throws RpcParams.Invalid, IOException;
  }

  /// Runs the checks of a call that changes state, and returns the change. The checks of a batch
  /// overlap, and its changes are made in order.
  default Completion prepare(String method, RpcParams params)
      throws RpcParams.Invalid, IOException {
    return () -> call(method, params);
  }

  /// Like [#prepare] for `sendTransaction`, if neither the checks nor the change would block;
  /// otherwise empty.
  default Optional<Completion> sendAtOnce(RpcParams params) {
    return Optional.empty();
  }

  /// A call that runs on the server's event loop.
  @FunctionalInterface
  interface LoopCall {
    /// Starts the call without blocking. The result fails as [RpcMethods#call] does.
    CompletableFuture<RpcOutcome> start(EventLoop loop);
  }

  /// Like [#call], if the call needs no thread; otherwise empty.
  default Optional<LoopCall> onLoop(String method, RpcParams params) {
    return Optional.empty();
  }

  /// Whether a method builds a response of several megabytes in memory. Only a few such calls run
  /// at a time.
  default boolean buildsLargeResponse(String method) {
    return false;
  }
}
