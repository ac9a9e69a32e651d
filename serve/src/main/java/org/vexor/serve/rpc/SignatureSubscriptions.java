package org.vexor.serve.rpc;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.Predicate;
import org.vexor.serve.rpc.PubSubClient.Subscription;
import org.vexor.serve.rpc.SubscriptionParams.SignatureParams;
import org.vexor.solana.Signature;

/// The `signatureSubscribe` subscriptions. Each is granted at once, and is notified by whichever
/// comes first: the upstream node's notification, or a polled status. Confirmations thus survive an
/// outage of the upstream WebSocket. Not thread-safe.
final class SignatureSubscriptions {
  /// If there are more subscriptions, successive polls take them in round-robin order.
  private static final int MAX_CALLS_PER_POLL = 8;

  private final Optional<UpstreamFeed> feed;

  /// With the next one to poll first.
  private final SequencedSet<Watch> watches = new LinkedHashSet<>();

  private final Set<Watch> awaitingReceipt = new LinkedHashSet<>();

  SignatureSubscriptions(Optional<UpstreamFeed> feed) {
    this.feed = feed;
  }

  /// Grants a subscription.
  ///
  /// @param status the transaction's last known status
  void add(Subscription subscription, SignatureParams params, Optional<TransactionStatus> status) {
    var watch = new Watch(subscription, params);
    watches.add(watch);
    if (params.notifiesReceipt()) {
      awaitingReceipt.add(watch);
    }
    subscription.onEnd(watch::release);
    subscription.onGranted(params);
    watch.onStatus(status);
    if (subscription.isOpen()) {
      watch.forward();
    }
  }

  /// Forwards the subscriptions that were refused while there was no connection.
  void onUpstreamOpen() {
    watches.stream().filter(watch -> watch.isRefused).toList().forEach(Watch::forward);
  }

  void onReceived(long slot, List<Signature> signatures) {
    if (!awaitingReceipt.isEmpty()) {
      Set<Signature> received = new HashSet<>(signatures);
      var receipt =
          Notification.of(
              Notification.SIGNATURE, withContext(slot).put("value", "receivedSignature"));
      for (Watch watch : List.copyOf(awaitingReceipt)) {
        if (received.contains(watch.signature())) {
          watch.onNotification(receipt);
        }
      }
    }
  }

  /// Returns the subscriptions that depend on polls, and as many others as fit in the last call.
  /// While the upstream node has all of them, a poll is one call, to spare that node's rate limit.
  List<Watch> nextToPoll(int perCall) {
    Predicate<Watch> isCovered = isCovered();
    List<Watch> next =
        new ArrayList<>(
            watches.stream()
                .filter(isCovered.negate())
                .limit((long) MAX_CALLS_PER_POLL * perCall)
                .toList());
    int calls = Math.max(1, Math.ceilDiv(next.size(), perCall));
    watches.stream()
        .filter(isCovered)
        .limit((long) calls * perCall - next.size())
        .forEach(next::add);
    next.forEach(watches::addLast);
    return next;
  }

  /// Disconnects the clients whose subscriptions depend on polls, as they did at the previous call.
  /// An SDK that got no notification would report its transaction as expired.
  ///
  /// @param isRepeated whether no poll has succeeded since the previous call
  void onPollsFailing(boolean isRepeated) {
    Predicate<Watch> isCovered = isCovered();
    for (Watch watch : List.copyOf(watches)) {
      boolean wasUncovered = isRepeated && watch.isUncovered;
      watch.isUncovered = !isCovered.test(watch);
      if (wasUncovered && watch.isUncovered) {
        watch.subscription.onInterrupted();
      }
    }
  }

  /// Tests whether the upstream node has a subscription, and would notify it.
  private Predicate<Watch> isCovered() {
    boolean isResponsive = feed.filter(UpstreamFeed::isResponsive).isPresent();
    return watch -> isResponsive && watch.isForwarded;
  }

  private static ObjectNode withContext(long slot) {
    ObjectNode result = JsonNodeFactory.instance.objectNode();
    result.putObject("context").put("slot", slot);
    return result;
  }

  /// The state of one subscription.
  final class Watch implements UpstreamFeed.Listener {
    private final Subscription subscription;
    private final SignatureParams params;

    /// Whether the upstream node has the subscription.
    private boolean isForwarded;

    private boolean isRefused;

    /// Whether it depended on polls when they last timed out.
    private boolean isUncovered;

    private Watch(Subscription subscription, SignatureParams params) {
      this.subscription = subscription;
      this.params = params;
    }

    Signature signature() {
      return params.signature();
    }

    private void forward() {
      isRefused = false;
      feed.ifPresent(upstream -> upstream.subscribe(subscription.topic(), this));
    }

    void onStatus(Optional<TransactionStatus> status) {
      if (status.isPresent() && status.get().commitment().compareTo(params.commitment()) >= 0) {
        ObjectNode result = withContext(status.get().slot());
        ErrorJson.put(result.putObject("value"), status.get().error());
        onNotification(Notification.of(Notification.SIGNATURE, result));
      }
    }

    @Override
    public void onNotification(Notification notification) {
      if (notification.isFinal() || awaitingReceipt.remove(this)) {
        subscription.onNotification(notification);
      }
    }

    @Override
    public void onGranted(Object key) {
      isForwarded = true;
    }

    @Override
    public void onRefused(RpcOutcome error) {
      isRefused = true; // the polls remain
    }

    @Override
    public void onRenewed() {
      isForwarded = true;
    }

    @Override
    public void onInterrupted() {
      isForwarded = false;
    }

    private void release() {
      watches.remove(this);
      awaitingReceipt.remove(this);
      feed.ifPresent(upstream -> upstream.unsubscribe(subscription.topic(), this));
    }
  }
}
