package org.vexor.serve.rpc;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.vexor.solana.Signature;

/// Supplies the data for WebSocket subscriptions. Thread-safe.
public interface SubscriptionSource {
  /// Returns the last known status of a transaction, without making an upstream request.
  Optional<TransactionStatus> cachedStatus(Signature signature);

  /// Returns the current status of each of at most 256 transactions. May block.
  default List<Optional<TransactionStatus>> currentStatuses(List<Signature> signatures)
      throws IOException {
    return signatures.stream().map(this::cachedStatus).toList();
  }

  /// Relays a subscription to the upstream node.
  ///
  /// @param method the subscription method, such as `accountSubscribe`
  /// @param listener receives the `method` and `result` of each notification; must not block
  /// @param onFailure receives the reason if the subscription is lost permanently; must not block
  /// @return a task that cancels the subscription; empty if there is no upstream node
  /// @throws IOException if the upstream node refuses the subscription
  default Optional<Runnable> subscribe(
      String method,
      JsonNode params,
      BiConsumer<String, JsonNode> listener,
      Consumer<String> onFailure)
      throws IOException {
    return Optional.empty();
  }

  /// Registers the subscribers, which the source then notifies from its own threads. Called once.
  void attach(Subscribers subscribers);
}
