package org.vexor.tpu.send;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.vexor.solana.Pubkey;
import org.vexor.tpu.TpuLab;
import org.vexor.tpu.server.ServerLimits;

/// Sends over QUIC to a leader that reads 200 streams a second, and has credit for 512.
final class ThrottledLeaderTest {
  @Test
  void aPaymentOvertakesAFloodThatExceedsTheRateOfTheLeader() {
    try (var lab = new TpuLab();
        var wallet = new TpuLab()) {
      TpuTarget leader = lab.target(lab.server(TpuLab.anyPort(), ServerLimits.DEFAULT, false));
      QuicSender sender = lab.sender(SenderOptions.DEFAULT);
      List<TpuLab.Transfer> flood =
          Stream.generate(() -> lab.transfer(leader)).limit(4_000).toList();
      flood.forEach(request -> lab.send(sender, request));
      int predecessors;
      do {
        TpuLab.Transfer payment = wallet.transfer(leader);
        int before = lab.received.count.get();
        assertTrue(before < 3_000, "every payment waited behind the backlog at the leader");
        lab.send(sender, payment);
        TpuLab.await(
            "the payment", () -> lab.received.transactions.containsKey(payment.signature()));
        predecessors = lab.received.count.get() - before;
      } while (predecessors > 64);

      Pubkey bot = flood.getFirst().request().origin().feePayer();
      assertEquals(
          "the fee payer " + bot,
          sender.backlog(leader, System.nanoTime()).flatMap(Backlog::mainClient).orElseThrow());
    }
  }
}
