package org.vexor.serve.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.vexor.quic.cache.CacheObserver;
import org.vexor.quic.path.Timer;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.crypto.Keypair;
import org.vexor.tpu.history.HistoryListener;
import org.vexor.tpu.history.TransactionHistory;
import org.vexor.tpu.landing.ClusterSources;
import org.vexor.tpu.landing.SendDriver;
import org.vexor.tpu.landing.SendOptions;
import org.vexor.tpu.landing.SendRequest;
import org.vexor.tpu.send.QuicSender;
import org.vexor.tpu.send.SenderOptions;
import org.vexor.tpu.send.SimulatedSessions;
import org.vexor.tpu.send.TpuTarget;

final class TransactionMetricsTest {
  private static final long NS_PER_MS = 1_000_000;

  private final AtomicLong nowNs = new AtomicLong(1);
  private final TpuTarget leader =
      new TpuTarget(
          Keypair.generate().publicKey(),
          new InetSocketAddress(InetAddress.getLoopbackAddress(), 8009));
  private final List<TpuTarget> leaders = List.of(leader);
  private final QuicSender sender =
      QuicSender.start(
          _ -> new CompletableFuture<>(),
          SenderOptions.DEFAULT,
          new Timer() {
            @Override
            public long nowNs() {
              return nowNs.get();
            }

            @Override
            public void after(Duration delay, Runnable task) {}
          },
          new SplittableRandom(1),
          CacheObserver.NONE);
  private final SendDriver driver =
      new SendDriver(
          new ClusterSources(
              nowNs::get,
              slot -> Optional.of(slot < 8 ? leader.identity() : Pubkey.ZERO),
              _ -> Optional.empty(),
              () -> 5,
              /* receivesBlocks= */ true,
              Optional.empty(),
              Optional.of(() -> leaders)),
          _ -> sender,
          SendOptions.DEFAULT,
          HistoryListener.NONE,
          16);
  private final TransactionHistory history = driver.service().history();

  private static Signature signature(int number) {
    byte[] bytes = new byte[Signature.LENGTH];
    bytes[0] = (byte) number;
    return Signature.of(bytes);
  }

  private void recordAcknowledgedSend(int number) {
    var _ = driver.service().submit(SendRequest.of(signature(number), new byte[200], 1_000));
    nowNs.addAndGet(20 * NS_PER_MS);
    new SimulatedSessions(sender).send(leader, 1, _ -> {});
  }

  @Test
  void exportsStatisticsPerLeader() {
    driver.refresh();
    int _ = driver.doWork();
    for (int i = 0; i < 4; i++) {
      recordAcknowledgedSend(i);
    }
    assertFalse(Exposition.of(new TransactionMetrics(history)).contains("landing_ratio{"));
    nowNs.addAndGet(700 * NS_PER_MS);
    driver.complete(5, 4, Optional.empty(), List.of(signature(3)));
    driver.complete(8, 5, Optional.empty(), List.of(signature(2)));
    for (long slot = 9; slot <= 16; slot++) {
      driver.complete(slot, slot - 1, Optional.empty(), List.of());
    }
    assertEquals(10, driver.doWork());
    List<String> lines = Exposition.of(new TransactionMetrics(history)).lines().toList();
    String leaderLabel = "leader=\"" + leader.identity() + "\"";
    for (String line :
        List.of(
            "vexor_transaction_steps_total{step=\"accepted\"} 4",
            "vexor_transaction_steps_total{step=\"seen\"} 2",
            "vexor_transactions_open 2",
            "vexor_leader_transactions_total{" + leaderLabel + ",what=\"sent\"} 4",
            "vexor_leader_transactions_total{" + leaderLabel + ",what=\"landed\"} 1",
            "vexor_leader_transactions_total{" + leaderLabel + ",what=\"missed\"} 1",
            "vexor_leader_landing_ratio{" + leaderLabel + "} 0.5",
            "# TYPE vexor_leader_acknowledge_seconds histogram",
            "vexor_leader_acknowledge_seconds_bucket{" + leaderLabel + ",le=\"0.01\"} 0",
            "vexor_leader_acknowledge_seconds_bucket{" + leaderLabel + ",le=\"0.025\"} 4",
            "vexor_leader_acknowledge_seconds_bucket{" + leaderLabel + ",le=\"+Inf\"} 4",
            "vexor_leader_acknowledge_seconds_count{" + leaderLabel + "} 4",
            "vexor_leader_landing_seconds_bucket{" + leaderLabel + ",le=\"0.5\"} 0",
            "vexor_leader_landing_seconds_bucket{" + leaderLabel + ",le=\"1.0\"} 1")) {
      assertTrue(lines.contains(line), () -> line + " is not in " + lines);
    }
  }
}
