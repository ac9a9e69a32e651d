package org.vexor.tpu.landing;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.vexor.solana.Signature;
import org.vexor.solana.crypto.Keypair;
import org.vexor.tpu.TpuLab;
import org.vexor.tpu.leader.LeaderFilter;
import org.vexor.tpu.send.LossReason;
import org.vexor.tpu.send.SenderCounters;
import org.vexor.tpu.send.TpuTarget;
import org.vexor.tpu.server.ServerLimits;
import org.vexor.tpu.server.TpuServer;

/// Tests what a leader receives from a service that excludes leaders.
final class LeaderFilteringTest {
  private final TpuLab lab = new TpuLab();

  @AfterEach
  void closeAll() {
    lab.close();
  }

  private SendTransactionService service(LeaderFilter filter, LeaderSource leaders) {
    return lab.driver(
            SendOptions.DEFAULT.withLeaderFilter(filter),
            System::nanoTime,
            _ -> Optional.empty(),
            _ -> Optional.empty(),
            Optional.of(leaders))
        .service();
  }

  private Signature submit(SendTransactionService service) {
    SendRequest request = lab.transfer().request().withRetries(0);
    assertEquals(Submission.ACCEPTED, service.submit(request));
    return request.signature();
  }

  @Test
  void anAttemptQueuedBeforeTheExclusionIsNotSentAndDoesNotCount() {
    TpuServer stopped = lab.server();
    TpuTarget target = lab.target(stopped);
    stopped.close();
    var isAllowed = new AtomicBoolean(true);
    SendTransactionService service = service(_ -> isAllowed.get(), () -> List.of(target));
    SenderCounters counters = service.sender().counters();
    Signature signature = submit(service);
    isAllowed.set(false);
    lab.server(target.address(), ServerLimits.DEFAULT, true);
    TpuLab.await("the loss", () -> counters.losses(LossReason.NO_LONGER_WANTED) == 1);
    assertEquals(0, counters.sent());
    assertEquals(
        Optional.of("NO_LONGER_WANTED: the leader is excluded"),
        service.history().find(signature).orElseThrow().attempts().getFirst().lost());

    isAllowed.set(true);
    TpuLab.await(
        "the delivery",
        () -> {
          service.doWork();
          return lab.received.transactions.containsKey(signature);
        });
  }

  @Test
  void theLeaderSourceCanExcludeATarget() {
    TpuTarget allowed = lab.target(lab.server());
    var excluded = new TpuTarget(Keypair.generate().publicKey(), allowed.address());
    var leaders =
        new LeaderSource() {
          @Override
          public List<TpuTarget> leaders() {
            return List.of(excluded, allowed);
          }

          @Override
          public boolean allows(TpuTarget target) {
            return target.equals(allowed);
          }
        };
    SendTransactionService service = service(LeaderFilter.ALL, leaders);
    SenderCounters counters = service.sender().counters();
    submit(service);
    TpuLab.await("the delivery", () -> counters.inProgress() == 0 && lab.received.count.get() > 0);
    assertEquals(1, counters.sent());
    assertEquals(1, counters.losses(LossReason.NO_LONGER_WANTED));
  }

  @Test
  void aTransactionWithoutRetriesWaitsForTheNextAllowedLeader() {
    TpuTarget target = lab.target(lab.server());
    var isWaiting = new AtomicBoolean(true);
    var leaders =
        new LeaderSource() {
          @Override
          public List<TpuTarget> leaders() {
            return List.of(target);
          }

          @Override
          public boolean isWaiting() {
            return isWaiting.get();
          }
        };
    SendTransactionService service = service(LeaderFilter.ALL, leaders);
    Signature cancelled = submit(service);
    Signature delivered = submit(service);
    service.doWork();
    assertEquals(0, service.sender().counters().queued());
    service.stopRetries(cancelled);
    isWaiting.set(false);
    service.doWork();
    assertEquals(1, service.sender().counters().queued());
    TpuLab.await("the delivery", () -> lab.received.transactions.containsKey(delivered));
  }
}
