package org.vexor.serve.rpc;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.vexor.solana.Signature;

/// A [SubscriptionSource] whose transaction statuses are set by the test.
final class FakeSubscriptions implements SubscriptionSource {
  final Map<Signature, TransactionStatus> statusBySignature = new ConcurrentHashMap<>();
  final AtomicInteger cancelledSubscriptions = new AtomicInteger();

  /// The failure callback of the latest relayed subscription.
  volatile Consumer<String> failSubscription = _ -> {};

  private volatile Optional<Subscribers> subscribers = Optional.empty();

  /// Reports a new slot to the subscribers, and makes them poll the signature statuses.
  void notifySubscribers(long slot) throws IOException {
    subscribers.orElseThrow().onSlot(new SlotNotification(slot, slot - 1, slot - 32));
    subscribers.orElseThrow().pollSignatures();
  }

  @Override
  public Optional<TransactionStatus> cachedStatus(Signature signature) {
    return Optional.ofNullable(statusBySignature.get(signature));
  }

  @Override
  public Optional<Runnable> subscribe(
      String method,
      JsonNode params,
      BiConsumer<String, JsonNode> listener,
      Consumer<String> onFailure) {
    // Notify at once, before the client has received its subscription ID.
    failSubscription = onFailure;
    listener.accept("rootNotification", params);
    return Optional.of(cancelledSubscriptions::incrementAndGet);
  }

  @Override
  public void attach(Subscribers newSubscribers) {
    subscribers = Optional.of(newSubscribers);
  }
}
