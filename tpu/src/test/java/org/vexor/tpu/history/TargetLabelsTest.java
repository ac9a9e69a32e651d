package org.vexor.tpu.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.Test;
import org.vexor.solana.Pubkey;
import org.vexor.tpu.send.TpuTarget;

final class TargetLabelsTest {
  private final TargetLabels labels = new TargetLabels();

  @Test
  void reusesTheLabelOfAnEqualTarget() {
    assertSame(labels.of(target(8009)), labels.of(target(8009)));
  }

  @Test
  void labelsEveryTargetCorrectlyWhenTheCacheOverflows() {
    for (int port = 1; port <= 1_000; port++) {
      assertEquals(target(port).toString(), labels.of(target(port)));
    }
  }

  private static TpuTarget target(int port) {
    return new TpuTarget(
        Pubkey.ZERO, new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
  }
}
