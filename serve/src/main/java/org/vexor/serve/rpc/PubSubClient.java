package org.vexor.serve.rpc;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.vexor.solana.Signature;

/// A WebSocket client and what it has subscribed to. Any thread.
final class PubSubClient {
  /// Subscriptions of one client.
  static final int MOST = 1_000;

  private static final long AFTER_REFUSAL_NS = 1_000_000_000L;

  private final PubSub.Wire wire;
  private final Map<Long, Subscription> subscriptions = new LinkedHashMap<>();

  /// What came for subscriptions of which the client has not heard yet.
  private final Map<Long, List<String>> early = new HashMap<>();

  private boolean isGone;
  private volatile boolean wasRefused;

  /// What a client wants to hear.
  sealed interface Subscription {
    record OfSignature(Signature signature, Commitment commitment) implements Subscription {}

    record OfSlots() implements Subscription {}

    /// What somebody else tells; `end` ends it there.
    record Elsewhere(Runnable end) implements Subscription {}
  }

  PubSubClient(PubSub.Wire wire) {
    this.wire = wire;
  }

  synchronized Map<Long, Subscription> copy() {
    return Map.copyOf(subscriptions);
  }

  /// False when there is no room, or nobody any more.
  synchronized boolean add(long id, Subscription subscription) {
    return !isGone && subscriptions.size() < MOST && subscriptions.put(id, subscription) == null;
  }

  boolean remove(long id) {
    Subscription gone;
    synchronized (this) {
      gone = subscriptions.remove(id);
    }
    if (gone instanceof Subscription.Elsewhere(Runnable end)) {
      end.run();
    }
    return gone != null;
  }

  /// Ends all of them.
  ///
  /// @return how many
  int leave() {
    synchronized (this) {
      isGone = true;
    }
    return (int) copy().keySet().stream().filter(this::remove).count();
  }

  /// A subscription whose number the client is about to be told.
  synchronized void expect(long id) {
    early.put(id, new ArrayList<>());
  }

  /// Tells something of a subscription, but not before its number is known there.
  synchronized void tell(long id, String text) {
    List<String> waiting = early.get(id);
    if (waiting == null) {
      wire.send(text);
    } else if (waiting.size() < MOST) {
      waiting.add(text);
    }
  }

  /// Sends an answer, then what waited for it.
  synchronized void answer(String text) {
    wire.send(text);
    early.values().forEach(each -> each.forEach(wire::send));
    early.clear();
  }

  /// Whether the last question for a subscription was refused.
  void refused(boolean was) {
    wasRefused = was;
  }

  /// SDKs ask again at once for what was refused: then each question waits its turn.
  void pace() {
    if (wasRefused) {
      LockSupport.parkNanos(AFTER_REFUSAL_NS);
    }
  }
}
