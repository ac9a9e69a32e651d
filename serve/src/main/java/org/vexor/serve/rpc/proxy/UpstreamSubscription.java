package org.vexor.serve.rpc.proxy;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// One upstream subscription, shared by all clients with the same method and parameters.
final class UpstreamSubscription {
  /// The key under which identical subscriptions are merged.
  ///
  /// @param parameters the subscription's parameters as JSON text
  record Topic(String method, String parameters) {}

  /// The callbacks of one client; see [UpstreamFeed#subscribe].
  record Subscriber(BiConsumer<String, JsonNode> onNotification, Consumer<String> onFailure) {}

  final Topic topic;

  /// Completes when the upstream node confirms the subscription, or exceptionally if it refuses.
  final CompletableFuture<Void> confirmed = new CompletableFuture<>();

  final List<Subscriber> listeners = new CopyOnWriteArrayList<>();

  /// The subscription's ID at the upstream node; negative while not subscribed. Guarded by the lock
  /// of the [UpstreamFeed].
  long upstreamId = -1;

  /// The delay before a refused resubscription is retried. Guarded by the same lock.
  long retryDelayMs;

  /// The number of consecutive refused resubscriptions. Guarded by the same lock.
  int refusals;

  UpstreamSubscription(Topic topic) {
    this.topic = topic;
  }
}
