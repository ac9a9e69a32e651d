package org.vexor.serve.rpc;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.vexor.solana.Signature;

/// A [SubscriptionSource] without an upstream node, whose transaction statuses are set by the test.
final class FakeSubscriptions implements SubscriptionSource {
  final Map<Signature, TransactionStatus> statusBySignature = new ConcurrentHashMap<>();

  private volatile Optional<Subscribers> subscribers = Optional.empty();

  /// Reports a new slot to the subscribers, and makes them poll the signature statuses.
  void notifySubscribers(long slot) {
    subscribers.orElseThrow().onSlot(new SlotNotification(slot, slot - 1, slot - 32));
    subscribers.orElseThrow().pollSignatures();
  }

  @Override
  public Optional<TransactionStatus> cachedStatus(Signature signature) {
    return Optional.ofNullable(statusBySignature.get(signature));
  }

  @Override
  public void attach(Subscribers newSubscribers) {
    subscribers = Optional.of(newSubscribers);
  }
}
