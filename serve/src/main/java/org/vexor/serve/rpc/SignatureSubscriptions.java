package org.vexor.serve.rpc;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import org.vexor.serve.rpc.PubSubClient.Subscription;
import org.vexor.serve.rpc.SubscriptionParams.SignatureParams;
import org.vexor.solana.Signature;

/// The `signatureSubscribe` subscriptions. Each is granted at once, and is notified by whichever
/// comes first: the upstream node's notification, or a polled status. Confirmations thus survive an
/// outage of the upstream WebSocket. Not thread-safe.
final class SignatureSubscriptions {
  /// If there are more subscriptions, successive polls take them in round-robin order.
  static final int MAX_PER_POLL = 2_048;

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
    watch.onPolled(status);
    if (subscription.isOpen()) {
      feed.ifPresent(upstream -> upstream.subscribe(subscription.topic(), watch));
    }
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

  List<Watch> nextToPoll() {
    List<Watch> next = watches.stream().limit(MAX_PER_POLL).toList();
    next.forEach(watches::addLast);
    return next;
  }

  void onPollFailed() {
    watches.forEach(watch -> watch.hasMissedPoll = true);
  }

  /// Whether a transaction may have been confirmed without its subscriber being notified.
  boolean isBehind() {
    return watches.stream().anyMatch(watch -> watch.hasMissedPoll && !watch.isForwarded);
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

    /// Whether the upstream node has had the subscription without an interruption.
    private boolean isForwarded;

    private boolean hasMissedPoll;

    private Watch(Subscription subscription, SignatureParams params) {
      this.subscription = subscription;
      this.params = params;
    }

    Signature signature() {
      return params.signature();
    }

    /// Whether a poll has failed since the last status, which may thus have left the status cache.
    boolean hasMissedPoll() {
      return hasMissedPoll;
    }

    void onPolled(Optional<TransactionStatus> status) {
      hasMissedPoll = false;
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
      // The polls remain.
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
