package org.vexor.serve.metrics;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.crypto.Keypair;
import org.vexor.tpu.history.HistoryListener;
import org.vexor.tpu.history.Sighting;
import org.vexor.tpu.history.TransactionHistory;
import org.vexor.tpu.send.TpuTarget;

final class TransactionMetricsTest {
  private static final long NS_PER_MS = 1_000_000;

  private final AtomicLong nowNs = new AtomicLong(1);
  private final TpuTarget leader =
      new TpuTarget(
          Keypair.generate().publicKey(),
          new InetSocketAddress(InetAddress.getLoopbackAddress(), 8009));
  private final TransactionHistory history =
      new TransactionHistory(
          16,
          nowNs::get,
          () -> 5,
          slot -> Optional.of(slot < 8 ? leader.identity() : Pubkey.ZERO),
          HistoryListener.NONE);

  private static Signature signature(int number) {
    byte[] bytes = new byte[Signature.LENGTH];
    bytes[0] = (byte) number;
    return Signature.of(bytes);
  }

  private void recordAcknowledgedSend(int number) {
    Signature signature = signature(number);
    history.accepted(signature);
    history.queued(signature, leader);
    history.sent(signature, leader, 0);
    nowNs.addAndGet(20 * NS_PER_MS);
    history.acknowledged(signature, leader, 20 * NS_PER_MS);
  }

  @Test
  void exportsStatisticsPerLeader() {
    for (int i = 0; i < 4; i++) {
      recordAcknowledgedSend(i);
    }
    assertFalse(Exposition.of(new TransactionMetrics(history)).contains("landing_ratio{"));
    nowNs.addAndGet(700 * NS_PER_MS);
    history.seen(
        signature(3), new Sighting(5, Sighting.Via.TURBINE, nowNs.get(), Optional.empty()));
    history.seen(
        signature(2), new Sighting(8, Sighting.Via.TURBINE, nowNs.get(), Optional.empty()));
    history.creditLeaders(signature(3));
    history.creditLeaders(signature(2));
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
