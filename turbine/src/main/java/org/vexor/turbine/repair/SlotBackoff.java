package org.vexor.turbine.repair;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.agrona.collections.Long2ObjectHashMap;
import org.jspecify.annotations.Nullable;
import org.vexor.base.ExponentialBackoff;

/// Limits the requests for each slot by the responses that the slot gets, so that slots that peers
/// have purged leave the request budget to the others. Not thread-safe.
///
/// As in TCP's slow start, a request costs one credit and a response earns several. A slot without
/// credit gets a few more after a delay, which doubles until a response arrives.
final class SlotBackoff {
  private static final int INITIAL_CREDIT = 32;
  private static final int CREDIT_PER_RESPONSE = 4;
  private static final int MAX_CREDIT = 512;
  private static final int RETRY_CREDIT = 4;
  private static final long FIRST_DELAY_NS = TimeUnit.MILLISECONDS.toNanos(400);
  private static final long MAX_DELAY_NS = TimeUnit.SECONDS.toNanos(2);

  /// A slot is forgotten after this long without a request.
  private static final long RETENTION_NS = 3 * MAX_DELAY_NS;

  private final Long2ObjectHashMap<State> slots = new Long2ObjectHashMap<>();

  private static final class State {
    private int credit = INITIAL_CREDIT;
    private long delayNs = FIRST_DELAY_NS;
    private boolean hasBackedOff;
    private long lastRequestNs;

    /// Whether a request was sent after the last response, and when the first such request was.
    private boolean isWaiting;

    private long waitingSinceNs;
    private @Nullable WarmPeer responder;
  }

  /// Returns whether a request for the slot may be sent now.
  boolean hasCredit(long slot, long nowNs) {
    State state = slots.get(slot);
    if (state != null && state.credit == 0 && nowNs - state.lastRequestNs >= state.delayNs) {
      state.credit = RETRY_CREDIT;
      state.delayNs = ExponentialBackoff.next(state.delayNs, MAX_DELAY_NS);
      state.hasBackedOff = true;
    }
    return state == null || state.credit > 0;
  }

  void onRequest(long slot, long nowNs) {
    State state = slots.computeIfAbsent(slot, _ -> new State());
    state.credit = Math.max(0, state.credit - 1);
    state.lastRequestNs = nowNs;
    if (!state.isWaiting) {
      state.isWaiting = true;
      state.waitingSinceNs = nowNs;
    }
  }

  void onResponse(long slot, WarmPeer peer) {
    State state = slots.get(slot);
    if (state != null) {
      state.credit = Math.min(MAX_CREDIT, state.credit + CREDIT_PER_RESPONSE);
      state.delayNs = FIRST_DELAY_NS;
      state.isWaiting = false;
      state.responder = peer;
    }
  }

  /// Returns whether any peer has responded for the slot since `sentNs`, when a request for it was
  /// sent.
  boolean hasResponseSince(long slot, long sentNs) {
    State state = slots.get(slot);
    return state != null && (!state.isWaiting || state.waitingSinceNs - sentNs > 0);
  }

  /// Returns the peer that last responded for a slot that has had to back off, since few peers may
  /// have that slot. Returns null for any other slot.
  @Nullable WarmPeer holder(long slot) {
    State state = slots.get(slot);
    return state != null && state.hasBackedOff ? state.responder : null;
  }

  /// Returns the slots whose requests currently get no response.
  Set<Long> unanswered(long nowNs) {
    return slots.entrySet().stream()
        .filter(
            slot ->
                slot.getValue().isWaiting
                    && nowNs - slot.getValue().waitingSinceNs >= FIRST_DELAY_NS)
        .map(Map.Entry::getKey)
        .collect(Collectors.toUnmodifiableSet());
  }

  /// Forgets the slots that are no longer requested.
  void prune(long nowNs) {
    slots.values().removeIf(state -> nowNs - state.lastRequestNs > RETENTION_NS);
  }
}
