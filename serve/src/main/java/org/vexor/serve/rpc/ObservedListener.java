package org.vexor.serve.rpc;

import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/// Passes the events of a forwarded subscription on, and reports whether it was served.
///
/// @param onResult see [SubscriptionSource.Upstream#onResult]
record ObservedListener(UpstreamFeed.Listener next, Consumer<Optional<String>> onResult)
    implements UpstreamFeed.Listener {
  private static final Set<Integer> CLIENT_ERRORS =
      Set.of(RpcOutcome.INVALID_REQUEST, RpcOutcome.METHOD_NOT_FOUND, RpcOutcome.INVALID_PARAMS);

  /// The message of a refusal; empty if the request caused it.
  static Optional<String> failureOf(RpcOutcome refusal) {
    return refusal instanceof RpcOutcome.Failure(int code, String message, _)
            && !CLIENT_ERRORS.contains(code)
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
    failureOf(error).map(Optional::of).ifPresent(onResult);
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
