package org.vexor.gossip.verify;

import java.util.function.Consumer;
import org.jctools.queues.atomic.SpscAtomicArrayQueue;
import org.jspecify.annotations.Nullable;

/// What lies between the node and its verifier, to and fro.
public final class VerifyQueue {
  private final SpscAtomicArrayQueue<Unverified> staked;
  private final SpscAtomicArrayQueue<Unverified> others;
  private final SpscAtomicArrayQueue<Verified> done;

  /// @param capacity messages that wait at each of the three places
  public VerifyQueue(int capacity) {
    staked = new SpscAtomicArrayQueue<>(capacity);
    others = new SpscAtomicArrayQueue<>(capacity);
    done = new SpscAtomicArrayQueue<>(capacity);
  }

  /// Offers a message; the node's thread.
  ///
  /// @param isStaked it comes from an address of an identity with stake
  /// @return whether there was room
  public boolean offer(Unverified message, boolean isStaked) {
    return (isStaked ? staked : others).offer(message);
  }

  /// Takes what was checked; the node's thread.
  ///
  /// @return how many
  public int drain(Consumer<Verified> consumer, int limit) {
    return done.drain(consumer::accept, limit);
  }

  /// Messages that wait to be checked.
  public int waiting() {
    return staked.size() + others.size();
  }

  @Nullable Unverified next() {
    Unverified first = staked.poll();
    return first != null ? first : others.poll();
  }

  /// How many can be finished before the node takes some.
  int room() {
    return done.capacity() - done.size();
  }

  void finish(Verified verified) {
    if (!done.offer(verified)) {
      throw new IllegalStateException("the verification queue is full despite a capacity check");
    }
  }
}
