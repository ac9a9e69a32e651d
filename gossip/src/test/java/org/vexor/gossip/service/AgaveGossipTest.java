package org.vexor.gossip.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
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
import org.vexor.testkit.AgavePeer;
import org.vexor.testkit.Await;
import org.vexor.testkit.net.FreePorts;

/// Tests interoperability with Agave's gossip, with each side as the entrypoint. Skipped unless the
/// directory given by `-Dvexor.peers=DIR` contains the program `gossip-peer`, built from
/// peers/agave.
final class AgaveGossipTest {
  private static final int SHRED_VERSION = 4242;
  private static final Endpoint TVU = Endpoint.loopback(9004);
  private static final EngineOptions ENGINE_OPTIONS =
      EngineOptions.DEFAULT.withMaxPayloadBytes(1232).withFrames(512, 256);

  private final List<AutoCloseable> resources = new ArrayList<>();

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable resource : resources) {
      resource.close();
    }
  }

  @Test
  void joinsThroughAgaveAndAdvertisesTvu() throws Exception {
    Endpoint entrypoint = Endpoint.loopback(FreePorts.reserve());
    AgavePeer peer = startPeer("--bind", entrypoint.toString());
    var _ = peer.await("listening");
    assertEquals(
        SHRED_VERSION,
        switch (Bootstrap.discover(
            List.of(entrypoint), entrypoint.anyLocal(), OptionalInt.empty(), 5_000)) {
          case Bootstrap.Outcome.Learned learned -> learned.shredVersion();
          case Bootstrap.Outcome.Failed failed -> throw new AssertionError(failed);
        });
    GossipService first = service(List.of(entrypoint));
    GossipService second = service(List.of(entrypoint));
    Await.until(
        () -> "two contacts each",
        () -> first.node().contacts().size() == 2 && second.node().contacts().size() == 2);
    var _ = peer.await("\"tvu_peers\":2");
    assertNothingRejected(first);
    assertNothingRejected(second);
  }

  @Test
  void agaveJoinsThroughVexorEntrypoint() throws Exception {
    GossipService service = service(List.of());
    Endpoint entrypoint = service.node().port().localEndpoint();
    resources.add(IpEchoServer.start(entrypoint, SHRED_VERSION));
    AgavePeer peer =
        startPeer(
            "--bind",
            Endpoint.loopback(FreePorts.reserve()).toString(),
            "--entrypoint",
            entrypoint.toString(),
            "--until",
            "2");
    Await.until(() -> "Agave's contact", () -> service.node().contacts().size() == 1);
    var _ = peer.await(TVU.toString());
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
            PortOptions.bind(Endpoint.loopback(FreePorts.reserve())),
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

  private AgavePeer startPeer(String... arguments) throws IOException {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.addAll(List.of("--shred-version", String.valueOf(SHRED_VERSION), "--seconds", "90"));
    AgavePeer peer = AgavePeer.start("gossip-peer", all.toArray(String[]::new));
    resources.add(peer);
    return peer;
  }
}
