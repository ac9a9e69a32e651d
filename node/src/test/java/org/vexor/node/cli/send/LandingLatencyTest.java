package org.vexor.node.cli.send;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.tpu.history.Attempt;
import org.vexor.tpu.history.Sighting;
import org.vexor.tpu.history.Stage;
import org.vexor.tpu.history.TransactionStory;
import org.vexor.tpu.send.TpuTarget;

final class LandingLatencyTest {
  private static final TpuTarget LEADER =
      new TpuTarget(Pubkey.ZERO, new InetSocketAddress(InetAddress.getLoopbackAddress(), 9));

  /// Returns the history of a transaction that was sent in slot 100 and landed (was included in a
  /// block) in `slot`.
  private static Optional<TransactionStory> landedIn(long slot) {
    var none = OptionalLong.empty();
    return Optional.of(
        new TransactionStory(
            Signature.of(new byte[Signature.LENGTH]),
            Stage.SEEN,
            0,
            List.of(new Attempt(LEADER, 100, 0, none, none, Optional.empty())),
            Optional.of(new Sighting(slot, Sighting.Via.RPC, 0, Optional.empty())),
            ""));
  }

  @Test
  void countsSlotsFromTheFirstAttempt() {
    assertEquals(
        Optional.of("  slots from sending to landing  0: 2, 1: 1, 8 or more: 2"),
        LandingLatency.formatHistogram(
            List.of(
                landedIn(100),
                landedIn(99),
                landedIn(101),
                landedIn(108),
                landedIn(500),
                Optional.empty())));
    assertEquals(Optional.empty(), LandingLatency.formatHistogram(List.of()));
  }
}
