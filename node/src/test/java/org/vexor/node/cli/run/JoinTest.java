package org.vexor.node.cli.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.gossip.bootstrap.IpEchoServer;
import org.vexor.gossip.crds.SocketKey;
import org.vexor.gossip.node.GossipListener;
import org.vexor.gossip.node.GossipOptions;
import org.vexor.gossip.service.GossipService;
import org.vexor.node.VexorProcess;
import org.vexor.node.cli.CliRun;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PortOptions;
import org.vexor.packet.channel.ChannelEngine;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.crypto.KeypairFile;
import org.vexor.testkit.net.FreePorts;
import org.vexor.testkit.rpc.StubRpc;

/// Tests `vexor run` as a member of a gossip cluster of three nodes.
final class JoinTest {
  private static final int SHRED_VERSION = 77;

  @TempDir private Path tempDirectory;

  @Test
  void joinsAndRestoresItsPeersAfterAKill() throws Exception {
    Path contacts = tempDirectory.resolve("contacts.bin");
    Path directory =
        Files.createDirectory(
            tempDirectory.resolve("private"),
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    String socket = directory.resolve("status.sock").toString();
    Keypair leader = Keypair.generate();
    GossipService entrypoint = startGossipNode(Keypair.generate(), List.of());
    // The saved peer has stake: the contact info of an unstaked one expires after 15 s.
    try (var rpc = new StubRpc(leader.publicKey().toString());
        var _ = startGossipNode(leader, List.of(gossipAddress(entrypoint)))) {
      List<String> arguments = new ArrayList<>(List.of("run", "--backend", "udp"));
      arguments.addAll(List.of("--tvu-bind", "127.0.0.1:0", "--contacts", contacts.toString()));
      arguments.addAll(List.of("--entrypoint", gossipAddress(entrypoint).toString()));
      arguments.addAll(List.of("--rpc", rpc.url().toString(), "--status-socket", socket));
      try (var _ = IpEchoServer.start(gossipAddress(entrypoint), SHRED_VERSION);
          VexorProcess node = VexorProcess.start(arguments.toArray(String[]::new))) {
        node.awaitErr("gossip: 2 peers"::equals);
        node.await(() -> entrypoint.node().contacts().size() == 2);
        // The start-up line "port ADDR:PORT" gives the address on which the node receives shreds.
        String tvuAddress =
            node.awaitErr(line -> line.startsWith("  port ")).strip().split(" +", -1)[1];
        assertTrue(
            entrypoint.node().contacts().stream()
                .anyMatch(
                    peer ->
                        peer.info()
                            .socket(SocketKey.TVU)
                            .equals(Optional.of(Endpoint.parse(tvuAddress)))),
            "the node must advertise its TVU address in gossip");
        CliRun status = CliRun.of("status", "--json", "--socket", socket);
        List<String> rows =
            new ObjectMapper()
                .readTree(status.out())
                .path("components")
                .valueStream()
                .map(row -> row.path("component").asText() + " " + row.path("state").asText())
                .toList();
        // The first four rows, which are skipped, are the three packet backends and the TVU.
        assertEquals(
            List.of("Consensus ready", "Leaders ready", "Gossip ready", "repair degraded"),
            rows.subList(4, 8),
            status.out());
        // The contacts file may have been saved before the second peer was known. Delete it, and
        // wait until the node saves it again.
        Files.deleteIfExists(contacts);
        node.await(() -> Files.exists(contacts));
      } finally {
        // Leaving the try block has killed the node with SIGKILL. Stop the entrypoint too, so that
        // the restarted node can learn of the remaining peer only from the contacts file.
        entrypoint.close();
      }
      arguments.addAll(List.of("--shred-version", Integer.toString(SHRED_VERSION)));
      try (VexorProcess restarted = VexorProcess.start(arguments.toArray(String[]::new))) {
        // The entrypoint no longer responds, so the node falls back to --shred-version.
        restarted.awaitErr(line -> line.endsWith("continuing with the configured values"));
        restarted.awaitErr("gossip: 1 peers"::equals);
        assertEquals(0, restarted.terminate());
      }
    }
  }

  /// After status 1, systemd would restart the node, and the other one would be the older instance.
  @Test
  void exitsWithStatus2WhenANewerNodeHasItsIdentity() throws Exception {
    Path keypair = tempDirectory.resolve("identity.json");
    Keypair identity = KeypairFile.generate(keypair, false);
    try (var entrypoint = startGossipNode(Keypair.generate(), List.of());
        var _ = IpEchoServer.start(gossipAddress(entrypoint), SHRED_VERSION);
        var rpc = new StubRpc(identity.publicKey().toString());
        VexorProcess node =
            VexorProcess.start(
                "run",
                "--backend=udp",
                "--tvu-bind=127.0.0.1:0",
                "--gossip-bind=127.0.0.1:0",
                "--identity=" + keypair,
                "--entrypoint=" + gossipAddress(entrypoint),
                "--rpc=" + rpc.url())) {
      node.awaitErr("gossip: 1 peers"::equals);
      try (var _ = startGossipNode(identity, List.of(gossipAddress(entrypoint)))) {
        String error = node.awaitErr(line -> line.startsWith("vexor: gossip: duplicate instance"));
        assertTrue(error.contains("its own --identity"), error);
        assertEquals(2, node.awaitExit());
      }
    }
  }

  @Test
  void invalidClusterOptionsGiveOneErrorLine() {
    for (String[] invalidArguments :
        new String[][] {
          {"run"},
          {"run", "--entrypoint", "127.0.0.1"},
          {"run", "--cluster", "nonesuch"},
          {"run", "--shred-version", "70000"},
          {"run", "--shred-version", "5", "--rpc", "ftp://127.0.0.1"},
          {"run", "--shred-version", "5", "--expected-genesis-hash", "1"},
          {"run", "--shred-version", "5", "--stakes", "/nowhere"}
        }) {
      CliRun run = CliRun.of(invalidArguments);
      assertEquals(2, run.exitCode(), run.out());
      assertEquals(1, run.errLines().size(), run.err());
    }
  }

  private static GossipService startGossipNode(Keypair identity, List<Endpoint> entrypoints) {
    Endpoint address = Endpoint.loopback(FreePorts.reserve());
    return GossipService.start(
        new ChannelEngine(EngineOptions.DEFAULT.withMaxPayloadBytes(1232).withFrames(512, 256)),
        PortOptions.bind(address),
        identity,
        GossipOptions.of(
            SHRED_VERSION,
            Map.of(SocketKey.GOSSIP, address),
            TimeUnit.MILLISECONDS.toMicros(System.currentTimeMillis()),
            entrypoints),
        GossipListener.NONE,
        Optional.empty());
  }

  private static Endpoint gossipAddress(GossipService member) {
    return member.node().port().localEndpoint();
  }
}
