package org.vexor.gossip.verify;

import java.util.function.Consumer;
import org.jctools.queues.atomic.SpscAtomicArrayQueue;
import org.jspecify.annotations.Nullable;

/// The single-producer, single-consumer queues between a node and its signature verifier.
public final class VerifyQueue {
  private final SpscAtomicArrayQueue<Unverified> staked;
  private final SpscAtomicArrayQueue<Unverified> unstaked;
  private final SpscAtomicArrayQueue<Verified> results;

  /// Creates empty queues.
  ///
  /// @param capacity the capacity of each of the three queues: staked, unstaked and results
  public VerifyQueue(int capacity) {
    staked = new SpscAtomicArrayQueue<>(capacity);
    unstaked = new SpscAtomicArrayQueue<>(capacity);
    results = new SpscAtomicArrayQueue<>(capacity);
  }

  /// Submits a message for verification. Call on the node's thread.
  ///
  /// @param isStaked whether the source address belongs to a staked node, which gives it priority
  /// @return false if the queue is full
  public boolean offer(Unverified message, boolean isStaked) {
    return (isStaked ? staked : unstaked).offer(message);
  }

  /// Passes up to `limit` results to `consumer`. Call on the node's thread.
  ///
  /// @return the number of results
  public int drain(Consumer<Verified> consumer, int limit) {
    return results.drain(consumer::accept, limit);
  }

  /// Returns the number of messages awaiting verification.
  public int waiting() {
    return staked.size() + unstaked.size();
  }

  /// Removes and returns the next message to verify, from staked sources first, or null if there is
  /// none.
  @Nullable Unverified next() {
    Unverified first = staked.poll();
    return first != null ? first : unstaked.poll();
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
