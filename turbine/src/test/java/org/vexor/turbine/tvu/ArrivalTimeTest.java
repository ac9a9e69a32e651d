package org.vexor.turbine.tvu;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.vexor.packet.Endpoint;
import org.vexor.packet.PortOptions;
import org.vexor.packet.select.PacketEngines;
import org.vexor.solana.crypto.Ed25519Verifier;
import org.vexor.solana.crypto.Keypair;
import org.vexor.turbine.block.AssemblerOptions;
import org.vexor.turbine.block.BlockChecks;
import org.vexor.turbine.block.BlockListener;
import org.vexor.turbine.block.BlockSummary;
import org.vexor.turbine.fec.ShredSink;
import org.vexor.turbine.source.ShredSources;
import org.vexor.turbine.verify.SlotLeaders;

final class ArrivalTimeTest {
  private static final Keypair LEADER = Keypair.fromSeed(new byte[32]);

  @Test
  void aStreamsArrivalTimePrecedesTheWaitInTheSocket() throws Exception {
    List<Long> timesNs = new ArrayList<>();
    var receiver =
        new TvuReceiver(
            new TvuReceiver.Wiring(
                PacketEngines.local(TvuReceiver.engineOptions(ThreadingMode.SHARED)),
                PortOptions.bind(Endpoint.parse("127.0.0.1:0")),
                TvuReceiverTest.VERSION,
                SlotLeaders.always(LEADER.publicKey()),
                new Ed25519Verifier(),
                AssemblerOptions.live(BlockChecks.NONE),
                System::nanoTime,
                new BlockListener() {
                  @Override
                  public void finished(BlockSummary block) {}

                  @Override
                  public void abandoned(BlockSummary partial, AbandonReason reason) {}
                },
                ShredSink.NONE,
                ShredSink.NONE,
                Optional.empty(),
                ShredSink.NONE,
                ShredSources.none(),
                (_, receivedNs) -> timesNs.add(receivedNs)));
    try (var sender = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
      sender.connect(InetAddress.getLoopbackAddress(), receiver.port().localEndpoint().port());
      // The kernel enables its timestamps asynchronously, so the first shreds can lack them.
      boolean isEarlier = false;
      for (long slot = 100; slot < 200 && !isEarlier; slot++) {
        byte[] shred = TvuReceiverTest.shreds(slot, LEADER).getFirst();
        sender.send(new DatagramPacket(shred, shred.length));
        Thread.sleep(20);
        long readNs = System.nanoTime();
        timesNs.clear();
        while (timesNs.isEmpty() && System.nanoTime() - readNs < 10_000_000_000L) {
          int _ = receiver.doWork();
        }
        assertEquals(1, timesNs.size());
        isEarlier = readNs - timesNs.getFirst() > 10_000_000;
      }
      assertTrue(isEarlier);
    } finally {
      receiver.onClose();
    }
  }
}
