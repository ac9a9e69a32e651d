package org.vexor.serve.rpc.proxy;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;

/// One upstream subscription, shared by all clients with the same method and parameters.
final class UpstreamSubscription {
  /// The key under which identical subscriptions are merged.
  ///
  /// @param parameters the subscription's parameters as JSON text
  record Topic(String method, String parameters) {}

  final Topic topic;

  /// Completes when the upstream node confirms the subscription, or exceptionally if it refuses.
  final CompletableFuture<Void> confirmed = new CompletableFuture<>();

  /// The clients' listeners, which receive the `method` and `result` of each notification.
  final List<BiConsumer<String, JsonNode>> listeners = new CopyOnWriteArrayList<>();

  /// The subscription's ID at the upstream node; negative while not subscribed. Guarded by the lock
  /// of the [UpstreamFeed].
  long upstreamId = -1;

  /// The delay before a refused resubscription is retried. Guarded by the same lock.
  long retryDelayMs;

  UpstreamSubscription(Topic topic) {
    this.topic = topic;
  }
}
