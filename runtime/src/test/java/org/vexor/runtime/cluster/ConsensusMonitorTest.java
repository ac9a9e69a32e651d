package org.vexor.runtime.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.status.NodeLog;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.rpc.RpcClient;
import org.vexor.testkit.rpc.StubRpc;

final class ConsensusMonitorTest {
  private final StringWriter lines = new StringWriter();
  private long newestAlpenglow = -1;
  private long blocks;

  private ConsensusMonitor watch(Optional<EpochFollower> follower) {
    return new ConsensusMonitor(
        follower, () -> newestAlpenglow, () -> blocks, NodeLog.to(new PrintWriter(lines)));
  }

  private static String row(ConsensusMonitor monitor) {
    ComponentStatus row = monitor.status().getFirst();
    return row.state().label() + ": " + row.reason();
  }

  @Test
  void detectsConsensusFromBlocksWithoutRpc() {
    ConsensusMonitor monitor = watch(Optional.empty());
    monitor.tick();
    assertEquals("off: not known yet", row(monitor));
    assertEquals("", lines.toString(), "nothing is known to tell of");
    blocks = 1;
    assertEquals("off: not known yet", row(monitor), "it may be looked at just now");
    blocks = 2;
    assertEquals("ready: Tower", row(monitor));
    newestAlpenglow = 432_010;
    monitor.tick();
    monitor.tick();
    assertEquals("ready: Alpenglow, detected from blocks", row(monitor));
    assertEquals(1, lines.toString().lines().count());
    assertFalse(monitor.isAlpenglowEpoch(), "this one may have begun with Tower");
    newestAlpenglow = 864_000;
    assertTrue(monitor.isAlpenglowEpoch());
  }

  @Test
  void takesTheMigrationSlotFromRpc() throws Exception {
    try (var rpc = new StubRpc(Keypair.generate().publicKey().toString());
        EpochFollower follower =
            EpochFollower.start(new RpcClient(rpc.url(), Duration.ofSeconds(20)))) {
      ConsensusMonitor monitor = watch(Optional.of(follower));
      assertEquals("ready: Tower", row(monitor));
      rpc.slot(128);
      follower.follow();
      assertEquals("ready: Alpenglow since slot 70", row(monitor));
      assertEquals("slots of 250 ms", monitor.status().getFirst().performance());
      assertTrue(monitor.isAlpenglowEpoch());
    }
  }
}
