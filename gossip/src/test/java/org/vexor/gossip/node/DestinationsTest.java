package org.vexor.gossip.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.vexor.gossip.crds.SocketKey;
import org.vexor.gossip.signature.GossipSigner;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PortOptions;
import org.vexor.packet.memory.MemoryNetwork;
import org.vexor.solana.Hash;
import org.vexor.solana.crypto.Keypair;

/// Tests the filter for private destination addresses, on an in-memory network.
final class DestinationsTest {
  private static final Endpoint PUBLIC = Endpoint.parse("192.0.2.1:8001");
  private static final Endpoint PRIVATE = Endpoint.parse("10.0.0.1:8001");

  private static Destinations withEntrypoints(Endpoint... entrypoints) {
    return new Destinations(
        GossipOptions.of(
            1, Map.of(SocketKey.GOSSIP, Endpoint.loopback(1)), 0, List.of(entrypoints)));
  }

  @Test
  void theEntrypointsDecideWhetherTheClusterIsPublic() {
    assertTrue(withEntrypoints().allows(PRIVATE));
    assertTrue(withEntrypoints(PRIVATE).allows(PRIVATE.withPort(1)));
    assertTrue(withEntrypoints(PRIVATE, PUBLIC).allows(PRIVATE));
    assertFalse(withEntrypoints(PRIVATE, PUBLIC).allows(PRIVATE.withPort(1)));
  }

  @Test
  void packetsToPrivateAddressesAreDroppedAndCounted() {
    try (PacketEngine engine = new MemoryNetwork(1, () -> 0).engine(EngineOptions.DEFAULT)) {
      var counters = new GossipCounters();
      var outbox =
          new MessageOutput(
              engine.open(PortOptions.bind(PUBLIC.withPort(1)), (_, _) -> {}),
              GossipSigner.of(Keypair.generate()),
              counters,
              withEntrypoints(PUBLIC));
      outbox.ping(Hash.ZERO, PRIVATE);
      outbox.ping(Hash.ZERO, PUBLIC.withPort(2));
      assertEquals(1, counters.get(GossipCount.SEND_PRIVATE));
      assertEquals(1, counters.get(GossipCount.SENT_PINGS));
    }
  }
}
