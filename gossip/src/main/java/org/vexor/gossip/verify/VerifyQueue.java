package org.vexor.gossip.verify;

import java.util.function.Consumer;
import org.jctools.queues.atomic.SpscAtomicArrayQueue;
import org.jspecify.annotations.Nullable;

/// The single-producer, single-consumer queues between a node and its signature verifier.
public final class VerifyQueue {
  /// Below this backlog, messages keep their order, by which the node chooses the peers to prune.
  private static final int MAX_ORDERED = 64;

  private final SpscAtomicArrayQueue<Unverified> priority;
  private final SpscAtomicArrayQueue<Unverified> ordinary;
  private final SpscAtomicArrayQueue<Verified> results;

  /// Creates empty queues.
  ///
  /// @param capacity the capacity of each of the three queues: priority, ordinary and results
  public VerifyQueue(int capacity) {
    priority = new SpscAtomicArrayQueue<>(capacity);
    ordinary = new SpscAtomicArrayQueue<>(capacity);
    results = new SpscAtomicArrayQueue<>(capacity);
  }

  /// Submits a message for verification. Call on the node's thread.
  ///
  /// @param isStaked whether the message has priority over a backlog, as one from a staked node has
  /// @return false if the queue is full
  public boolean offer(Unverified message, boolean isStaked) {
    boolean hasBacklog = ordinary.size() >= Math.min(MAX_ORDERED, ordinary.capacity());
    return (isStaked && hasBacklog ? priority : ordinary).offer(message);
  }

  /// Passes up to `limit` results to `consumer`. Call on the node's thread.
  ///
  /// @return the number of results
  public int drain(Consumer<Verified> consumer, int limit) {
    return results.drain(consumer::accept, limit);
  }

  /// Returns the number of messages awaiting verification.
  public int waiting() {
    return priority.size() + ordinary.size();
  }

  /// Removes and returns the next message to verify, or null if there is none.
  @Nullable Unverified next() {
    Unverified first = priority.poll();
    return first != null ? first : ordinary.poll();
  }

  /// Returns the free space in the result queue.
  int resultCapacity() {
    return results.capacity() - results.size();
  }

  /// Queues a result for the node. The caller must have checked [#resultCapacity].
  void finish(Verified verified) {
    if (!results.offer(verified)) {
      throw new IllegalStateException("the verification queue is full despite a capacity check");
    }
  }
}
