package org.vexor.tpu.send;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.vexor.solana.crypto.Keypair;
import org.vexor.tpu.TpuLab;
import org.vexor.tpu.server.ServerLimits;
import org.vexor.tpu.server.TpuServer;

/// Tests what a leader receives from a sender that excludes leaders.
final class LeaderFilteringTest {
  private static final SenderOptions NO_RETRIES =
      SenderOptions.DEFAULT.withRetryInterval(Duration.ZERO);

  private final TpuLab lab = new TpuLab();

  @AfterEach
  void closeAll() {
    lab.close();
  }

  @Test
  void anAttemptQueuedBeforeTheExclusionIsNotSent() {
    TpuServer stopped = lab.server();
    TpuTarget target = lab.target(stopped);
    stopped.close();
    var isAllowed = new AtomicBoolean(true);
    QuicSender sender =
        lab.sender(
            NO_RETRIES
                .withUnreachableTimeout(Duration.ofSeconds(30))
                .withLeaderFilter(_ -> isAllowed.get()),
            LeaderSource.NONE);
    assertEquals(Submission.ACCEPTED, sender.submit(lab.transfer(target)));
    isAllowed.set(false);
    lab.server(target.address(), ServerLimits.DEFAULT, true);
    TpuLab.await("the transaction to end", () -> lab.events.endings(StopReason.UNDELIVERED) == 1);
    assertEquals(1, sender.counters().losses(LossReason.NO_LONGER_WANTED));
    assertEquals(0, sender.counters().sent());
  }

  @Test
  void theLeaderSourceCanExcludeAnExplicitTarget() {
    TpuTarget allowed = lab.target(lab.server());
    var excluded = new TpuTarget(Keypair.generate().publicKey(), allowed.address());
    var leaders =
        new LeaderSource() {
          @Override
          public List<TpuTarget> leaders() {
            return List.of();
          }

          @Override
          public boolean allows(TpuTarget target) {
            return target.equals(allowed);
          }
        };
    QuicSender sender = lab.sender(NO_RETRIES, leaders);
    SendRequest delivered = lab.transfer(allowed);
    assertEquals(Submission.ACCEPTED, sender.submit(lab.transfer(excluded)));
    assertEquals(Submission.ACCEPTED, sender.submit(delivered));
    TpuLab.await("the delivery", () -> sender.pending() == 0 && lab.received.count.get() > 0);
    assertEquals(Set.of(delivered.signature()), lab.received.transactions.keySet());
    assertEquals(1, lab.events.losses(LossReason.NO_LONGER_WANTED));
  }

  @Test
  void aTransactionWithoutRetriesWaitsForTheNextAllowedLeader() {
    TpuTarget target = lab.target(lab.server());
    var isWaiting = new AtomicBoolean(true);
    var checks = new AtomicInteger();
    var leaders =
        new LeaderSource() {
          @Override
          public List<TpuTarget> leaders() {
            return List.of(target);
          }

          @Override
          public boolean isWaiting() {
            checks.incrementAndGet();
            return isWaiting.get();
          }
        };
    QuicSender sender = lab.sender(NO_RETRIES, leaders);
    SendRequest cancelled = lab.transfer();
    assertEquals(Submission.ACCEPTED, sender.submit(cancelled));
    assertEquals(Submission.ACCEPTED, sender.submit(lab.transfer().withRetries(0)));
    TpuLab.await("two ticks", () -> checks.get() >= 4);
    assertEquals(0, sender.counters().queued());
    assertTrue(sender.cancel(cancelled.signature()));
    isWaiting.set(false);
    TpuLab.await("the delivery", () -> lab.events.endings(StopReason.DELIVERED) == 1);
    assertEquals(1, sender.counters().sent());
  }
}
