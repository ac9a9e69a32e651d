package org.vexor.gossip.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.vexor.gossip.bootstrap.Bootstrap;
import org.vexor.gossip.bootstrap.IpEchoServer;
import org.vexor.gossip.crds.SocketKey;
import org.vexor.gossip.node.GossipCount;
import org.vexor.gossip.node.GossipListener;
import org.vexor.gossip.node.GossipOptions;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PortOptions;
import org.vexor.packet.channel.ChannelEngine;
import org.vexor.solana.crypto.Keypair;
import org.vexor.testkit.Await;
import org.vexor.testkit.net.FreePorts;

/// Tests interoperability with Agave's gossip, with each side as the entrypoint. Skipped unless the
/// directory given by `-Dvexor.peers=DIR` contains the program `gossip-peer`, built from
/// peers/agave.
final class AgaveGossipTest {
  private static final Path PEER_EXECUTABLE =
      Path.of(System.getProperty("vexor.peers", "/nowhere"), "gossip-peer");
  private static final int SHRED_VERSION = 4242;
  private static final Endpoint TVU = Endpoint.loopback(9004);
  private static final EngineOptions ENGINE_OPTIONS =
      EngineOptions.DEFAULT.withMaxPayloadBytes(1232).withFrames(512, 256);

  private final List<AutoCloseable> resources = new ArrayList<>();
  private final List<String> peerOutput = new CopyOnWriteArrayList<>();

  @BeforeEach
  void requireThePeer() {
    assumeTrue(
        Files.isExecutable(PEER_EXECUTABLE),
        "gossip-peer is not in the folder that -Dvexor.peers=DIR names; built from peers/agave");
  }

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable resource : resources) {
      resource.close();
    }
  }

  @Test
  void joinsThroughAgaveAndAdvertisesTvu() throws IOException {
    Endpoint entrypoint = Endpoint.loopback(FreePorts.reserve());
    startPeer("--bind", entrypoint.toString());
    await(() -> peerOutput.stream().anyMatch(line -> line.contains("listening")));
    assertEquals(
        SHRED_VERSION,
        switch (Bootstrap.discover(List.of(entrypoint), OptionalInt.empty(), 5_000)) {
          case Bootstrap.Outcome.Learned learned -> learned.shredVersion();
          case Bootstrap.Outcome.Unanswered unanswered -> throw new AssertionError(unanswered);
          case Bootstrap.Outcome.Failed failed -> throw new AssertionError(failed);
        });
    GossipService first = service(List.of(entrypoint));
    GossipService second = service(List.of(entrypoint));
    await(() -> first.node().contacts().size() == 2 && second.node().contacts().size() == 2);
    await(() -> peerOutput.stream().anyMatch(line -> line.contains("\"tvu_peers\":2")));
    assertNothingRejected(first);
    assertNothingRejected(second);
  }

  @Test
  void agaveJoinsThroughVexorEntrypoint() throws IOException {
    GossipService service = service(List.of());
    Endpoint entrypoint = service.node().port().localEndpoint();
    resources.add(IpEchoServer.start(entrypoint, SHRED_VERSION));
    startPeer(
        "--bind",
        Endpoint.loopback(FreePorts.reserve()).toString(),
        "--entrypoint",
        entrypoint.toString(),
        "--until",
        "2");
    await(() -> service.node().contacts().size() == 1);
    await(() -> peerOutput.stream().anyMatch(line -> line.contains(TVU.toString())));
    assertNothingRejected(service);
  }

  private static void assertNothingRejected(GossipService service) {
    assertEquals(0, service.node().counters().get(GossipCount.UNREADABLE));
    assertEquals(0, service.node().counters().get(GossipCount.BAD_SIGNATURES));
    assertEquals(0, service.node().counters().get(GossipCount.VALUES_REFUSED));
  }

  private GossipService service(List<Endpoint> entrypoints) {
    GossipService service =
        GossipService.start(
            new ChannelEngine(ENGINE_OPTIONS),
            PortOptions.bind(Endpoint.loopback(0)),
            Keypair.generate(),
            GossipOptions.of(
                SHRED_VERSION,
                Map.of(SocketKey.GOSSIP, Endpoint.loopback(0), SocketKey.TVU, TVU),
                TimeUnit.MILLISECONDS.toMicros(System.currentTimeMillis()),
                entrypoints),
            GossipListener.NONE,
            Optional.empty());
    resources.add(service);
    return service;
  }

  private void startPeer(String... arguments) throws IOException {
    List<String> command = new ArrayList<>(List.of(PEER_EXECUTABLE.toString()));
    command.addAll(List.of("--shred-version", String.valueOf(SHRED_VERSION), "--seconds", "90"));
    command.addAll(List.of(arguments));
    Process process =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD).start();
    resources.add(process.toHandle()::destroyForcibly);
    BufferedReader lines =
        new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
    Thread.ofVirtual().start(() -> lines.lines().forEach(peerOutput::add));
  }

  private void await(BooleanSupplier condition) {
    Await.until(() -> "the peer printed " + peerOutput, condition::getAsBoolean);
  }
}
