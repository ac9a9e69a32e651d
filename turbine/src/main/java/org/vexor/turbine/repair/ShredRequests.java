package org.vexor.turbine.repair;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;
import org.vexor.base.ExponentialBackoff;
import org.vexor.turbine.shred.ShredRefusal;
import org.vexor.turbine.shred.ShredView;

/// Chooses which shreds of a [RepairPlan.Need] to request, and when to retry each. Not thread-safe.
final class ShredRequests {
  /// The time that the receiver gets to verify and accept a repaired shred. If it still reports the
  /// shred as missing after that, the shred is requested again.
  private static final long VERIFY_TIMEOUT_NS = TimeUnit.MILLISECONDS.toNanos(700);

  private static final long MAX_BACKOFF_NS = TimeUnit.SECONDS.toNanos(1);
  private static final long RETENTION_NS = TimeUnit.SECONDS.toNanos(1);

  /// After this many attempts, retries back off and go to random peers.
  private static final int ATTEMPTS_BEFORE_BACKOFF = 2;

  /// Sends requests.
  interface Sender {
    /// Sends a request, or returns false if the rate limit does not allow it now.
    boolean send(
        MissingShred shred, WarmPeer peer, OutstandingRequests.ResponseHandler handler, long nowNs);
  }

  private final Map<MissingShred, Attempt> attempts = new HashMap<>();
  private final ShredView view = new ShredView();
  private final WarmPeers peers;
  private final Sender sender;
  private final SlotBackoff backoff;
  private final ObjLongConsumer<byte[]> repaired;

  /// @param repaired receives each repaired shred and its slot
  ShredRequests(
      WarmPeers peers, SlotBackoff backoff, Sender sender, ObjLongConsumer<byte[]> repaired) {
    this.backoff = backoff;
    this.peers = peers;
    this.sender = sender;
    this.repaired = repaired;
  }

  /// The retry state of the requests for one shred.
  private final class Attempt implements OutstandingRequests.ResponseHandler {
    private final MissingShred shred;
    private @Nullable WarmPeer peer;
    private long retryNs;
    private int tries;
    private boolean isAnswered;
    private boolean isUrgent;

    private Attempt(MissingShred shred, long nowNs) {
      this.shred = shred;
      retryNs = nowNs;
    }

    @Override
    public boolean accept(byte[] response, WarmPeer responder, long nowNs) {
      boolean matches =
          view.parse(response, 0, response.length) == ShredRefusal.NONE
              && view.isData()
              && view.slot() == shred.slot()
              && (shred.orLater()
                  ? view.index() >= shred.index() || view.isLastInSlot()
                  : view.index() == shred.index());
      if (matches) {
        isAnswered = true;
        retryNs = nowNs + VERIFY_TIMEOUT_NS;
        backoff.onResponse(shred.slot(), responder);
        repaired.accept(response, shred.slot());
      }
      return matches;
    }

    @Override
    public boolean expectsResponse() {
      return !shred.orLater();
    }

    /// An old slot that no peer serves has probably been purged, which is no peer's failure.
    @Override
    public boolean isPeerFailure(long sentNs) {
      return isUrgent || backoff.hasResponseSince(shred.slot(), sentNs);
    }

    @Override
    public void onDropped(long nowNs) {
      retryNs = nowNs;
    }
  }

  /// Requests those shreds of `need` that are not in flight yet.
  ///
  /// @param spare how many extra shreds to request, so that a lost packet does not require a retry
  /// @param isUrgent false to request only what the slot's [SlotBackoff] allows
  /// @return false if a rate limit prevented some of the requests
  boolean request(RepairPlan.Need need, int spare, boolean isUrgent, long nowNs) {
    if (!isUrgent && !backoff.hasCredit(need.slot(), nowNs)) {
      return true;
    }
    int remainingCount = need.count() + spare;
    List<Attempt> due = new ArrayList<>();
    for (int remainingMask = need.absent();
        remainingMask != 0;
        remainingMask &= remainingMask - 1) {
      var shred =
          new MissingShred(
              need.slot(),
              need.index() + Integer.numberOfTrailingZeros(remainingMask),
              need.orLater());
      Attempt attempt = attempts.get(shred);
      if (attempt == null) {
        due.add(new Attempt(shred, nowNs));
      } else if (nowNs - attempt.retryNs >= 0) {
        due.add(attempt);
      } else {
        remainingCount--;
      }
    }
    for (int i = 0;
        i < Math.min(remainingCount, due.size())
            && (isUrgent || backoff.hasCredit(need.slot(), nowNs));
        i++) {
      if (!send(due.get(i), isUrgent, nowNs)) {
        return false;
      }
    }
    return true;
  }

  private boolean send(Attempt attempt, boolean isUrgent, long nowNs) {
    WarmPeer peer = backoff.holder(attempt.shred.slot());
    if (peer == null || peer == attempt.peer || !peer.isResponsive() || !peer.canSend(nowNs)) {
      peer = peers.select(attempt.peer, attempt.tries >= ATTEMPTS_BEFORE_BACKOFF, nowNs);
    }
    if (peer == null || !sender.send(attempt.shred, peer, attempt, nowNs)) {
      return false;
    }
    // The shred is still missing although the last peer responded, so that response was bad.
    if (attempt.isAnswered && attempt.peer != null) {
      attempt.peer.onResponseRejected();
    }
    backoff.onRequest(attempt.shred.slot(), nowNs);
    attempt.isUrgent = isUrgent;
    attempt.isAnswered = false;
    attempt.peer = peer;
    attempt.tries++;
    attempt.retryNs =
        nowNs
            + ExponentialBackoff.delay(
                peer.timeoutNs(), MAX_BACKOFF_NS, attempt.tries - ATTEMPTS_BEFORE_BACKOFF);
    attempts.put(attempt.shred, attempt);
    return true;
  }

  /// Forgets shreds that are no longer requested. Called once a second.
  void prune(long nowNs) {
    attempts.values().removeIf(attempt -> nowNs - attempt.retryNs > RETENTION_NS);
  }
}
