package org.vexor.serve.rpc;

import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/// Passes the events of a forwarded subscription on, and reports whether it was served.
///
/// @param onResult see [SubscriptionSource.Upstream#onResult]
/// @param probe reports the result of a basic subscription instead
record ObservedListener(
    Topic topic, UpstreamFeed.Listener next, Consumer<Optional<String>> onResult, Runnable probe)
    implements UpstreamFeed.Listener {
  private static final Set<Integer> CLIENT_ERRORS =
      Set.of(RpcOutcome.INVALID_REQUEST, RpcOutcome.METHOD_NOT_FOUND, RpcOutcome.INVALID_PARAMS);

  /// Providers restrict the other methods by plan or filter, each with its own error code.
  private static final Set<String> BASIC_METHODS = Set.of("accountSubscribe", "slotSubscribe");

  /// The message of a refusal; empty if the request caused it.
  static Optional<String> failureOf(RpcOutcome refusal) {
    return refusal instanceof RpcOutcome.Failure(int code, String message, _)
            && !CLIENT_ERRORS.contains(code)
        ? Optional.of(message)
        : Optional.empty();
  }

  private boolean mayBeRestricted(RpcOutcome refusal) {
    return !BASIC_METHODS.contains(topic.method())
        && refusal instanceof RpcOutcome.Failure(int code, _, _)
        && code != RpcOutcome.INTERNAL_ERROR;
  }

  @Override
  public void onGranted(Object key) {
    onResult.accept(Optional.empty());
    next.onGranted(key);
  }

  @Override
  public void onRefused(RpcOutcome error) {
    Optional<String> failure = failureOf(error);
    if (failure.isPresent() && mayBeRestricted(error)) {
      probe.run();
    } else if (failure.isPresent()) {
      onResult.accept(failure);
    }
    next.onRefused(error);
  }

  @Override
  public void onNotification(Notification notification) {
    next.onNotification(notification);
  }

  @Override
  public void onInterrupted() {
    next.onInterrupted();
  }

  @Override
  public void onRenewed() {
    next.onRenewed();
  }
}
