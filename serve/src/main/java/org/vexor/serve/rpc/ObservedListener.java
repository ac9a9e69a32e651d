package org.vexor.serve.rpc;

import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/// Passes the events of a forwarded subscription on, and reports whether it was served.
///
/// @param onResult see [SubscriptionSource.Upstream#onResult]
record ObservedListener(
    Topic topic, UpstreamFeed.Listener next, Consumer<Optional<String>> onResult)
    implements UpstreamFeed.Listener {
  private static final Set<Integer> CLIENT_ERRORS =
      Set.of(RpcOutcome.INVALID_REQUEST, RpcOutcome.METHOD_NOT_FOUND, RpcOutcome.INVALID_PARAMS);

  /// Providers restrict the other methods by plan or filter, each with its own error code.
  private static final Set<String> BASIC_METHODS = Set.of("accountSubscribe", "slotSubscribe");

  /// The message of a refusal; empty if the request may have caused it.
  static Optional<String> failureOf(Topic topic, RpcOutcome refusal) {
    return refusal instanceof RpcOutcome.Failure(int code, String message, _)
            && !CLIENT_ERRORS.contains(code)
            && (code == RpcOutcome.INTERNAL_ERROR || BASIC_METHODS.contains(topic.method()))
        ? Optional.of(message)
        : Optional.empty();
  }

  @Override
  public void onGranted(Object key) {
    onResult.accept(Optional.empty());
    next.onGranted(key);
  }

  @Override
  public void onRefused(RpcOutcome error) {
    failureOf(topic, error).map(Optional::of).ifPresent(onResult);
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
