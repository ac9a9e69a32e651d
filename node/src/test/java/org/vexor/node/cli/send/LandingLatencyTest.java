package org.vexor.node.cli.send;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.tpu.history.HistoryListener;
import org.vexor.tpu.history.Sighting;
import org.vexor.tpu.history.TransactionHistory;
import org.vexor.tpu.history.TransactionStory;
import org.vexor.tpu.send.TpuTarget;

final class LandingLatencyTest {
  private static final TpuTarget LEADER =
      new TpuTarget(Pubkey.ZERO, new InetSocketAddress(InetAddress.getLoopbackAddress(), 9));

  /// Returns the history of a transaction that was sent in slot 100 and landed (was included in a
  /// block) in `slot`.
  private static Optional<TransactionStory> landedIn(long slot) {
    // Capacity 16, a clock that stays at 0, current slot 100, and no known slot leaders.
    var history =
        new TransactionHistory(16, () -> 0, () -> 100, _ -> Optional.empty(), HistoryListener.NONE);
    Signature signature = Signature.of(new byte[Signature.LENGTH]);
    history.accepted(signature);
    history.queued(signature, LEADER);
    history.seen(signature, new Sighting(slot, Sighting.Via.RPC, 0, Optional.empty()));
    return history.find(signature);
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
