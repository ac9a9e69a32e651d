package org.vexor.serve.rpc;

import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/// Judges the upstream WebSocket by its notifications, since a provider can grant subscriptions and
/// answer pings without sending any. If clients need the connection and it is silent, the probe
/// subscribes to slots until one notification arrives. Not thread-safe.
final class UpstreamProbe implements UpstreamFeed.Listener {
  static final Duration MAX_SILENCE = Duration.ofSeconds(10);
  static final Duration RETRY_DELAY = Duration.ofSeconds(3);

  /// The connection is replaced if the cluster's slot advances this often without a notification.
  static final int MAX_SILENT_SLOTS = 25;

  /// A cluster whose slot has not advanced for this long has halted.
  private static final Duration HALT = Duration.ofSeconds(3);

  private static final Set<Integer> UNSUPPORTED =
      Set.of(RpcOutcome.INVALID_REQUEST, RpcOutcome.METHOD_NOT_FOUND, RpcOutcome.INVALID_PARAMS);
  private static final String SILENT = "it grants subscriptions, but sends no notifications";

  private enum State {
    IDLE,
    REQUESTED,
    GRANTED
  }

  private final UpstreamFeed feed;
  private final SubscriptionSource.Upstream upstream;
  private State state = State.IDLE;

  /// Whether a client has requested a subscription since the last result.
  private boolean isNeeded;

  private boolean isFailing;

  private long notificationCount;
  private long nowNs;
  private long dueNs;
  private long clusterSlot = -1;
  private long clusterSlotNs;
  private int silentSlots;
  private boolean isStarted;

  UpstreamProbe(UpstreamFeed feed, SubscriptionSource.Upstream upstream) {
    this.feed = feed;
    this.upstream = upstream;
  }

  /// Records that a client has requested a subscription, whatever the response.
  void onClientRequest() {
    isNeeded = true;
  }

  /// @param newClusterSlot the cluster's slot by another source than this connection; negative if
  ///   it is unknown
  void doWork(long newNowNs, long newClusterSlot) {
    nowNs = newNowNs;
    dueNs = isStarted ? dueNs : nowNs + MAX_SILENCE.toNanos();
    isStarted = true;
    if (newClusterSlot > clusterSlot) {
      clusterSlot = newClusterSlot;
      clusterSlotNs = nowNs;
      silentSlots++;
    }
    if (feed.notificationCount() != notificationCount) {
      notificationCount = feed.notificationCount();
      end(Optional.empty());
    } else if (state == State.GRANTED && silentSlots >= MAX_SILENT_SLOTS) {
      end(Optional.of(SILENT));
      upstream.disconnect(SILENT);
    } else if (state == State.GRANTED && !isFailing && nowNs - clusterSlotNs >= HALT.toNanos()) {
      upstream.onResult(Optional.empty());
    } else if (state == State.IDLE
        && nowNs - dueNs >= 0
        && (isNeeded || isFailing || feed.channelCount() > 0)) {
      state = State.REQUESTED;
      upstream.onProbe();
      feed.subscribe(UpstreamFeed.SLOTS, this);
    }
  }

  private void end(Optional<String> failure) {
    state = State.IDLE;
    feed.unsubscribe(UpstreamFeed.SLOTS, this);
    isNeeded = false;
    isFailing = failure.isPresent();
    dueNs = nowNs + (isFailing ? RETRY_DELAY : MAX_SILENCE).toNanos();
    upstream.onResult(failure);
  }

  @Override
  public void onGranted(Object key) {
    state = State.GRANTED;
    silentSlots = 0;
  }

  /// A provider has not failed if it offers only other subscriptions.
  @Override
  public void onRefused(RpcOutcome error) {
    end(
        error instanceof RpcOutcome.Failure(int code, String message, _)
                && !UNSUPPORTED.contains(code)
            ? Optional.of(message)
            : Optional.empty());
  }

  @Override
  public void onNotification(Notification notification) {}

  @Override
  public void onInterrupted() {
    end(Optional.of("the connection was lost"));
  }
}
