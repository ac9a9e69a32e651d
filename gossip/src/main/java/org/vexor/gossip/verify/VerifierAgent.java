package org.vexor.gossip.verify;

import org.vexor.solana.crypto.SignatureVerifier;

/// Verifies the signatures of the messages in a [VerifyQueue]. Runs on one thread, which may be the
/// node's.
public final class VerifierAgent {
  private static final int MAX_BATCH_SIZE = 64;

  private final VerifyQueue queue;
  private final VerifyBatch batch;
  private final Runnable wakeup;

  /// Creates an agent that serves `queue`.
  ///
  /// @param wakeup called after each batch, to wake the node's thread
  public VerifierAgent(
      VerifyQueue queue, SignatureVerifier verifier, VerifiedValues cache, Runnable wakeup) {
    this.queue = queue;
    this.batch = new VerifyBatch(verifier, cache);
    this.wakeup = wakeup;
  }

  /// Verifies one batch, limited by the free space in the result queue.
  ///
  /// @return the number of messages verified
  public int doWork() {
    int limit = Math.min(MAX_BATCH_SIZE, queue.resultCapacity());
    while (batch.size() < limit) {
      Unverified next = queue.next();
      if (next == null) {
        break;
      }
      batch.add(next);
    }
    int verifiedCount = batch.size();
    if (verifiedCount > 0) {
      batch.finish(queue::finish);
      wakeup.run();
    }
    return verifiedCount;
  }
}
