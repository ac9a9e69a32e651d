package org.vexor.serve.stream.history;

import java.util.List;

/// A protocol that renders events for consumers of type `S`. Called on the stream thread.
public interface Output<S> {
  /// True for the batches of a block in order, false for each as soon as it is complete.
  boolean isOrdered();

  /// Whether the consumer can take another event. Once it can again, call [Feed#wake].
  boolean hasRoom(S consumer);

  /// Whether a replayed block has to wait for its lookup tables.
  default boolean needsTables(S consumer) {
    return false;
  }

  /// Renders an event once for all consumers that are at it. The list is valid during the call.
  void deliver(List<S> consumers, StreamEvent event);

  /// The consumer is so far behind that its next events are gone.
  ///
  /// @return true if it was disconnected, false to continue after a gap
  boolean overrun(S consumer);

  /// The consumer was removed from the feed; a retry may succeed.
  void failed(S consumer, String reason);

  /// The consumer was removed from the feed, because its position is on a chain that has ended.
  default void chainReset(S consumer) {
    failed(consumer, "the cluster restarted at a lower slot; subscribe again without from_slot");
  }
}
