package org.vexor.serve.stream.history;

import java.util.List;
import org.vexor.turbine.entries.StreamEvent;

/// A stream protocol, such as gRPC or NATS, that sends events to consumers of type `S`. A
/// [EventDispatcher] calls its methods on the stream thread.
public interface Output<S> {
  /// True if the entry batches of a block must be delivered in order; false if each is delivered as
  /// soon as it is complete.
  boolean isOrdered();

  /// Whether entries are delivered before their batch is complete; only if not [#isOrdered]. A
  /// batch can then arrive as several [StreamEvent.Batch] events, which have each of its entries
  /// once.
  default boolean takesPieces() {
    return false;
  }

  /// Whether the consumer can take another event. After returning false, the output must call
  /// [EventDispatcher#wake] when the consumer has room again.
  boolean hasRoom(S consumer);

  /// Whether the consumer is served after the others, because its client costs much more.
  default boolean isLowPriority(S consumer) {
    return false;
  }

  /// Whether the consumer depends on address lookup tables. If so, they are prefetched while it is
  /// behind, and a replayed block waits for them.
  default boolean needsTables(S consumer) {
    return false;
  }

  /// Sends an event to several consumers at once, so that it needs to be serialized only once. The
  /// list is valid only during the call.
  void deliver(List<S> consumers, StreamEvent event);

  /// Called when the consumer is so far behind that its next events are no longer available.
  ///
  /// @return true if this output has disconnected the consumer; false if the consumer should
  ///   receive a gap and continue
  boolean onLagged(S consumer);

  /// Called when the feed has removed the consumer because of a failure. Subscribing again may
  /// succeed.
  void failed(S consumer, String reason);

  /// Called when the feed has removed the consumer because the cluster restarted at a lower slot,
  /// or is far behind the slot that the consumer named. It must not resume at its position.
  default void onChainReset(S consumer, String reason) {
    failed(consumer, reason);
  }
}
