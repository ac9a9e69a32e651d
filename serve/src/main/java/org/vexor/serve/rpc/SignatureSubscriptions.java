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
  static final int MAX_PER_POLL = 2_048;

  /// The limit of one `getSignatureStatuses` call. While the upstream node has all subscriptions, a
  /// poll is one call, so that they cannot use up that node's rate limit.
  static final int MAX_PER_CALL = 256;

  /// A search of the history that keeps failing is given up, after a minute or more, because all
  /// clients are denied the block height meanwhile.
  private static final int MAX_HISTORY_SEARCHES = 12;

  private final Optional<UpstreamFeed> feed;

  /// With the next one to poll first.
  private final SequencedSet<Watch> watches = new LinkedHashSet<>();

  private final Set<Watch> awaitingReceipt = new LinkedHashSet<>();

  /// Whether a request has passed its deadline, and no poll has succeeded since.
  private boolean isPollOverdue;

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
    watches.forEach(watch -> watch.hasGap |= watch.lacksRecentPoll());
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
  List<Watch> nextToPoll() {
    boolean isResponsive = isResponsive();
    Predicate<Watch> isCovered = watch -> isResponsive && watch.isForwarded && !watch.hasGap;
    List<Watch> next =
        new ArrayList<>(watches.stream().filter(isCovered.negate()).limit(MAX_PER_POLL).toList());
    int calls = Math.max(1, Math.ceilDiv(next.size(), MAX_PER_CALL));
    watches.stream().filter(isCovered).limit(calls * MAX_PER_CALL - next.size()).forEach(next::add);
    watches.forEach(watch -> watch.isSkipped = true);
    for (Watch watch : next) {
      watch.isSkipped = false;
      watches.addLast(watch);
    }
    return next;
  }

  /// Reports that a poll, or a search that delays the next one, has passed its deadline.
  void onPollOverdue() {
    isPollOverdue = true;
  }

  /// Reports that the requests of a poll have succeeded.
  void onRoundEnded(boolean isTimely) {
    isPollOverdue = false;
    watches.forEach(watch -> watch.isPollLate = !isTimely);
  }

  void onPollFailed() {
    watches.forEach(Watch::onMissedPoll);
  }

  /// Reports that polls have failed for so long that a status may have left the node's cache.
  void onLongGap() {
    watches.stream()
        .filter(watch -> watch.hasGap)
        .forEach(watch -> watch.searchesLeft = MAX_HISTORY_SEARCHES);
  }

  /// Returns the subscriptions to look up in the history, and counts the attempt.
  List<Watch> nextToSearch() {
    List<Watch> next =
        watches.stream().filter(watch -> watch.searchesLeft > 0).limit(MAX_PER_CALL).toList();
    next.forEach(watch -> watch.searchesLeft--);
    return next;
  }

  /// Whether a transaction may have been confirmed without its subscriber being notified.
  boolean isBehind() {
    boolean isResponsive = isResponsive();
    return watches.stream()
        .anyMatch(
            watch ->
                watch.hasGap
                    || watch.searchesLeft > 0
                    || (watch.lacksRecentPoll() && !(isResponsive && watch.isForwarded)));
  }

  private boolean isResponsive() {
    return feed.filter(UpstreamFeed::isResponsive).isPresent();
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
    private boolean hasMissedPoll;
    private int searchesLeft;

    /// Whether the latest poll had no room for the subscription.
    private boolean isSkipped;

    /// Whether the latest poll since the subscription began missed its deadline.
    private boolean isPollLate;

    /// Whether a poll was missed while the upstream node lacked the subscription. Only a poll
    /// closes the gap, because that node notifies a new subscription no earlier than its next
    /// block.
    private boolean hasGap;

    private Watch(Subscription subscription, SignatureParams params) {
      this.subscription = subscription;
      this.params = params;
    }

    Signature signature() {
      return params.signature();
    }

    private boolean lacksRecentPoll() {
      return hasMissedPoll || isSkipped || isPollLate || isPollOverdue;
    }

    private void forward() {
      isRefused = false;
      feed.ifPresent(upstream -> upstream.subscribe(subscription.topic(), this));
    }

    /// @param isTimely whether the response came quickly, so that an absent status still holds
    void onPolled(Optional<TransactionStatus> status, boolean isTimely) {
      hasMissedPoll &= !isTimely;
      hasGap &= !isTimely;
      onStatus(status);
    }

    private void onMissedPoll() {
      hasMissedPoll = true;
      hasGap |= !isForwarded;
    }

    void onSearched(Optional<TransactionStatus> status) {
      searchesLeft = 0;
      onStatus(status);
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
      hasGap |= hasMissedPoll;
    }

    private void release() {
      watches.remove(this);
      awaitingReceipt.remove(this);
      feed.ifPresent(upstream -> upstream.unsubscribe(subscription.topic(), this));
    }
  }
}
