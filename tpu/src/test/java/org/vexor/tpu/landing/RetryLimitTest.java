package org.vexor.tpu.landing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.select.PacketEngines;
import org.vexor.quic.PortLoops;
import org.vexor.solana.Signature;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.transaction.Transaction;
import org.vexor.solana.transaction.TransactionSigner;
import org.vexor.testkit.Await;
import org.vexor.tpu.ClusterSender;
import org.vexor.tpu.send.TpuTarget;
import org.vexor.tpu.server.ServerLimits;
import org.vexor.tpu.server.Stakes;
import org.vexor.tpu.server.TpuServer;

/// Tests how a user of [ClusterSender] ends the retries of a transaction that never lands.
final class RetryLimitTest {
  private final List<Signature> received = new CopyOnWriteArrayList<>();

  @Test
  void aLimitOrACancellationEndsTheRetries() throws Exception {
    try (PortLoops loops =
            PortLoops.start("leader", 1, () -> PacketEngines.local(EngineOptions.DEFAULT));
        TpuServer server =
            TpuServer.start(
                loops,
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                1,
                Keypair.generate(),
                ServerLimits.DEFAULT,
                Stakes.NONE,
                (transaction, _) -> {
                  byte[] bytes = new byte[1 + Signature.LENGTH];
                  transaction.get(bytes);
                  received.add(Signature.of(bytes, 1));
                });
        var provider =
            new FaultyProvider(
                new TpuTarget(Keypair.generate().publicKey(), server.localAddress()));
        var sender = ClusterSender.connect(provider.url().toString());
        var limitedSender =
            ClusterSender.connect(
                provider.url().toString(),
                Keypair.generate(),
                SendOptions.DEFAULT.withMaxRetries(0))) {
      var payer = TransactionSigner.of(Keypair.generate());
      Transaction limited = FaultyProviderTest.transfer(payer, 1);
      Transaction cancelled = FaultyProviderTest.transfer(payer, 2);
      Transaction control = FaultyProviderTest.transfer(payer, 3);
      var _ = limitedSender.sendAndConfirm(limited);
      var outcome = sender.sendAndConfirm(cancelled);
      Await.until("the first copies", () -> copies(limited) > 0 && copies(cancelled) > 0);
      assertTrue(outcome.cancel(false));

      // A copy that was in flight arrives before the first retry of a later transaction.
      var _ = sender.sendAndConfirm(control);
      Await.until("a retry", () -> copies(control) >= 2);
      int sentBefore = copies(cancelled);
      Await.until("two more retries", () -> copies(control) >= 4);
      assertEquals(sentBefore, copies(cancelled));
      assertEquals(1, copies(limited));
    }
  }

  private int copies(Transaction transaction) {
    return Collections.frequency(received, transaction.signatures().getFirst());
  }
}
