package org.vexor.runtime.votor;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.select.PacketEngines;
import org.vexor.quic.PortLoops;
import org.vexor.runtime.finality.ChainLimits;
import org.vexor.runtime.finality.FinalityTracker;
import org.vexor.runtime.finality.RankSource;
import org.vexor.solana.Pubkey;
import org.vexor.solana.bls.BlsSecretKey;
import org.vexor.solana.certificate.RankMap;
import org.vexor.solana.certificate.RankedValidator;
import org.vexor.solana.crypto.Keypair;
import org.vexor.testkit.Await;
import org.vexor.votor.VotorNode;
import org.vexor.votor.VotorSetup;
import org.vexor.votor.transport.VotorClose;
import org.vexor.votor.transport.VotorDialler;

final class VotorRowTest {
  /// A node that joins a running cluster admits no peer until it has verified a finalization.
  @Test
  void reportsRefusedConnections() {
    Keypair identity = Keypair.generate();
    Keypair validator = Keypair.generate();
    Pubkey key = validator.publicKey();
    var ranked = new RankedValidator(key, key, BlsSecretKey.generate(key.bytes()).publicKey(), 1);
    Optional<RankMap> current = Optional.of(RankMap.ordered(1, List.of(ranked)));
    RankSource ranks = slot -> current.filter(_ -> slot >= 1_000);
    var monitor =
        new VotorMonitor(
            new FinalityTracker(ranks, 9, ChainLimits.DEFAULT, -1, () -> 0, List.of()));
    var setup = VotorSetup.listener(identity.publicKey(), 9, ranks, VotorSetup.UNKNOWN_ROOT);
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    try (PortLoops loops =
            PortLoops.start("votor-test", 1, () -> PacketEngines.local(EngineOptions.DEFAULT));
        var node = VotorNode.start(loops, address, identity, setup, monitor);
        var peer = VotorDialler.bind(loops, address, validator, _ -> {})) {
      var row = new VotorRow(node, monitor, () -> current);
      String before = row.status().getFirst().action();
      assertTrue(before.startsWith("ask a validator operator"), before);

      peer.peers(Map.of(identity.publicKey(), node.server().localAddress()));
      Await.until(() -> node.server().closed(VotorClose.NOT_ADMITTED) > 0);
      String after = row.status().getFirst().action();
      assertTrue(after.matches("check the finality row.*connections refused: [1-9].*"), after);
    }
  }
}
