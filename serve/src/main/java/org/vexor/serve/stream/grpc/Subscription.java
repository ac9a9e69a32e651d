package org.vexor.serve.stream.grpc;

/// The handler of one streaming gRPC call, whose requests have type `R`.
///
/// The call's requests and its end are reported in order on a worker thread, which does the
/// expensive work, such as indexing filters. [#onRequest] and [#closed] each return a task that
/// applies the result on the stream thread, the single thread that produces all updates. The next
/// request is not reported until the task of the previous one has run.
public interface Subscription<R> {
  /// Validates a request on the worker thread, and returns the task that applies it.
  ///
  /// @throws io.grpc.StatusRuntimeException to refuse the request and end the call
  Runnable onRequest(R request);

  /// Called on the worker thread after the task that [#onRequest] returned has run.
  default void applied() {}

  /// Called once, on a worker thread, when the call has ended. Returns the task that cleans up on
  /// the stream thread.
  Runnable closed();

  /// How many slots the subscriber is behind. Called on the stream thread.
  long lagSlots();

  /// Sends a keepalive update, if the protocol has one. Called periodically on the stream thread.
  default void ping() {}
}
