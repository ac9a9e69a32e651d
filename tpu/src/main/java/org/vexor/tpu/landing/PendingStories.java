package org.vexor.tpu.landing;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.vexor.solana.Signature;
import org.vexor.tpu.history.TransactionHistory;
import org.vexor.tpu.history.TransactionStory;

/// Reads the stories of a pool's transactions, under its lock. Thread-safe.
final class PendingStories implements TransactionHistory.Pending {
  private final TransactionPool pool;
  private final Admission admission;

  PendingStories(TransactionPool pool, Admission admission) {
    this.pool = pool;
    this.admission = admission;
  }

  @Override
  public Optional<TransactionStory> find(Signature signature) {
    synchronized (pool) {
      return Optional.ofNullable(admission.tracked.get(signature))
          .or(() -> Optional.ofNullable(admission.untracked.get(signature)))
          .map(PooledTransaction::story)
          .or(() -> admission.history.findFinished(signature));
    }
  }

  @Override
  public List<TransactionStory> latest(int limit) {
    synchronized (pool) {
      return admission
          .entries()
          .sorted(Comparator.comparingLong(entry -> -entry.delivery.acceptedNs))
          .limit(limit)
          .map(PooledTransaction::story)
          .toList();
    }
  }

  @Override
  public int size() {
    return admission.size();
  }

  @Override
  public long openCount() {
    synchronized (pool) {
      return admission.entries().filter(PooledTransaction::isOpen).count();
    }
  }
}
