package org.vexor.serve.stream.grpc;

/// The handler of one streaming call.
///
/// Requests and the end of the call arrive in order on a worker thread, which does the expensive
/// part. Each returns a task that applies the result on the stream thread; the next event waits for
/// it.
public interface Subscription<R> {
  /// Prepares a request.
  ///
  /// @throws StatusRuntimeException to refuse it and end the call
  Runnable request(R request);

  /// The task of the last request has run. Called on the worker thread.
  default void applied() {}

  /// The call has ended. Called once, on a worker thread.
  Runnable closed();

  /// How many slots the subscriber is behind. Called on the stream thread.
  long lagSlots();

  /// A keepalive update is due. Called on the stream thread.
  default void ping() {}
}
