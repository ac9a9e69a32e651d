package org.vexor.node.cli.run;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.gossip.bootstrap.IpEchoServer;
import org.vexor.gossip.crds.ContactInfo;
import org.vexor.gossip.crds.SocketKey;
import org.vexor.gossip.node.GossipListener;
import org.vexor.gossip.node.GossipOptions;
import org.vexor.gossip.service.GossipService;
import org.vexor.node.VexorProcess;
import org.vexor.node.cli.CliRun;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortOptions;
import org.vexor.packet.channel.ChannelEngine;
import org.vexor.solana.crypto.Ed25519Signer;
import org.vexor.solana.crypto.Ed25519Verifier;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.crypto.KeypairFile;
import org.vexor.testkit.net.FreePorts;
import org.vexor.turbine.repair.MissingShred;
import org.vexor.turbine.repair.RepairClient;
import org.vexor.turbine.repair.RepairPeer;
import org.vexor.turbine.repair.RepairQueues;
import org.vexor.turbine.shredder.Shredder;
import org.vexor.turbine.store.ShredStore;
import org.vexor.turbine.store.StoreOptions;

/// Tests the services that `vexor run` provides to other nodes: serving repair and retransmitting.
final class RunPeerServicesTest {
  private static final int SHRED_VERSION = 77;
  private static final long SLOT = 500;

  @Test
  void servesRepairAtTheAdvertisedAddress(@TempDir Path directory) throws Exception {
    // A Merkle data shred has 1,203 bytes; coding shreds are longer. This array ends up holding the
    // last data shred of the FEC set, which has index 31.
    byte[] shred = new byte[1203];
    List<byte[]> shreds = new ArrayList<>();
    try (ShredStore store = ShredStore.open(directory, StoreOptions.ofBytes(1 << 30))) {
      Shredder shredder = new Shredder(new Ed25519Signer(Keypair.generate())::sign, SHRED_VERSION);
      shredder.startSlot(SLOT, SLOT - 1, new byte[32]);
      // Shred an arbitrary 56-byte payload at reference tick 1, without ending the slot.
      shredder.shred(
          new byte[56],
          0,
          56,
          1,
          false,
          (bytes, offset, length) -> {
            // Keep only the data shreds.
            if (length == shred.length) {
              System.arraycopy(bytes, offset, shred, 0, length);
              shreds.add(shred.clone());
            }
          });
      for (byte[] dataShred : shreds) {
        store.append(1, dataShred, 0, dataShred.length);
      }
    }
    GossipService entrypoint = startEntrypoint(Map.of());
    Endpoint gossip = entrypoint.node().port().localEndpoint();
    try (var _ = IpEchoServer.start(gossip, SHRED_VERSION);
        VexorProcess node =
            VexorProcess.start(
                "run",
                "--backend=udp",
                "--tvu-bind=127.0.0.1:0",
                "--entrypoint=" + gossip,
                "--ledger=" + directory)) {
      String logLine = node.awaitErr(line -> line.startsWith("  serve_repair "));
      node.await(() -> entrypoint.node().contacts().size() == 1);
      ContactInfo info = entrypoint.node().contacts().getFirst().info();
      Endpoint repairAddress = info.socket(SocketKey.SERVE_REPAIR).orElseThrow();
      assertEquals(repairAddress.toString(), logLine.strip().split(" +", -1)[1]);
      RepairQueues repairQueue = new RepairQueues();
      RepairClient client =
          newRepairClient(repairQueue, new RepairPeer(info.owner(), repairAddress, 0));
      // Request exactly the shred with index 31.
      MissingShred missing = new MissingShred(SLOT, 31, false);
      byte[][] received = new byte[1][];
      node.await(
          () -> {
            boolean _ = repairQueue.report(missing);
            int _ = client.doWork();
            byte[] repaired = repairQueue.nextRepaired();
            received[0] = repaired == null ? new byte[0] : repaired;
            return repaired != null;
          });
      client.onClose();
      assertArrayEquals(shred, received[0]);
      assertEquals(0, node.terminate());
    } finally {
      entrypoint.close();
    }
  }

  /// The node has all the configured stake, so it is the root of the turbine tree, and the
  /// entrypoint is its child.
  @Test
  void retransmitsToItsChild(@TempDir Path directory) throws Exception {
    Keypair leader = Keypair.generate();
    Path keypairFile = directory.resolve("identity.json");
    Keypair identity = KeypairFile.generate(keypairFile, false);
    Path stakes = directory.resolve("stakes.txt");
    Files.writeString(stakes, identity.publicKey() + " 1000000000000000000\n");
    List<byte[]> received = new ArrayList<>();
    try (PacketEngine engine = new ChannelEngine(EngineOptions.DEFAULT)) {
      PacketPort child =
          engine.open(
              PortOptions.bind(Endpoint.loopback(0)),
              (from, datagram) -> received.add(datagram.toByteArray()));
      GossipService entrypoint = startEntrypoint(Map.of(SocketKey.TVU, child.localEndpoint()));
      Endpoint gossip = entrypoint.node().port().localEndpoint();
      try (var _ = IpEchoServer.start(gossip, SHRED_VERSION);
          VexorProcess node =
              VexorProcess.start(
                  "run",
                  "--backend=udp",
                  "--tvu-bind=127.0.0.1:0",
                  "--entrypoint=" + gossip,
                  "--identity=" + keypairFile,
                  "--leader=" + leader.publicKey(),
                  "--stakes=" + stakes,
                  "--retransmit")) {
        String tvuAddress =
            node.awaitErr(line -> line.startsWith("  tvu ")).strip().split(" +", -1)[1];
        Shredder shredder = new Shredder(new Ed25519Signer(leader)::sign, SHRED_VERSION);
        long[] slot = {SLOT};
        List<byte[]> sent = new ArrayList<>();
        node.await(
            () -> {
              shredder.startSlot(slot[0], slot[0] - 1, new byte[32]);
              slot[0]++;
              // Shred an arbitrary 56-byte payload at reference tick 1, without ending the slot.
              shredder.shred(
                  new byte[56],
                  0,
                  56,
                  1,
                  false,
                  (bytes, offset, length) -> {
                    byte[] shred = Arrays.copyOfRange(bytes, offset, offset + length);
                    sent.add(shred);
                    child.send(MemorySegment.ofArray(shred), 0, length, Endpoint.parse(tvuAddress));
                  });
              int _ = engine.doWork();
              return !received.isEmpty();
            });
        assertTrue(sent.stream().anyMatch(shred -> Arrays.equals(shred, received.getFirst())));
        assertEquals(0, node.terminate());
      } finally {
        entrypoint.close();
      }
    }
  }

  @Test
  void retransmitRequiresAnEntrypoint() {
    CliRun run = CliRun.of("run", "--shred-version=5", "--tvu-bind=127.0.0.1:0", "--retransmit");
    assertEquals(2, run.exitCode());
    assertTrue(run.err().contains("--retransmit: needs --entrypoint"), run.err());
  }

  private static RepairClient newRepairClient(RepairQueues repairQueue, RepairPeer peer) {
    return new RepairClient(
        new RepairClient.Wiring(
            new ChannelEngine(EngineOptions.DEFAULT),
            PortOptions.bind(Endpoint.loopback(0)),
            new Ed25519Signer(Keypair.generate()),
            new Ed25519Verifier(),
            repairQueue,
            () -> List.of(peer),
            System::nanoTime,
            System::currentTimeMillis,
            new Random(1),
            List::of));
  }

  /// Starts a gossip node on loopback that advertises `sockets` in addition to its gossip address.
  private static GossipService startEntrypoint(Map<SocketKey, Endpoint> sockets) {
    Endpoint address = Endpoint.loopback(FreePorts.reserve());
    Map<SocketKey, Endpoint> allSockets = new EnumMap<>(SocketKey.class);
    allSockets.putAll(sockets);
    allSockets.put(SocketKey.GOSSIP, address);
    return GossipService.start(
        new ChannelEngine(EngineOptions.DEFAULT.withMaxPayloadBytes(1232).withFrames(512, 256)),
        PortOptions.bind(address),
        Keypair.generate(),
        GossipOptions.of(
            SHRED_VERSION,
            allSockets,
            TimeUnit.MILLISECONDS.toMicros(System.currentTimeMillis()),
            List.of()),
        GossipListener.NONE,
        Optional.empty());
  }
}
