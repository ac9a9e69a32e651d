package org.vexor.serve.front;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiConsumer;

/// One subscription at the node behind, for all who want the same. Its number there is the feed's.
final class UpstreamSubscription {
  /// Which they are.
  ///
  /// @param parameters as JSON
  record Topic(String method, String parameters) {}

  final Topic topic;
  final CompletableFuture<Void> granted = new CompletableFuture<>();
  final List<BiConsumer<String, JsonNode>> listeners = new CopyOnWriteArrayList<>();

  /// At the node behind; negative while there is none. Guarded by the feed.
  long number = -1;

  UpstreamSubscription(Topic topic) {
    this.topic = topic;
  }
}
