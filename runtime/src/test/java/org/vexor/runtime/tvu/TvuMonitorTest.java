package org.vexor.runtime.tvu;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.foreign.MemorySegment;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.vexor.packet.Backend;
import org.vexor.packet.BackendReport;
import org.vexor.packet.BackendReport.Attempt;
import org.vexor.packet.Endpoint;
import org.vexor.packet.EngineOptions;
import org.vexor.packet.PacketEngine;
import org.vexor.packet.PacketPort;
import org.vexor.packet.PortOptions;
import org.vexor.packet.memory.MemoryNetwork;
import org.vexor.runtime.NodeListener;
import org.vexor.runtime.health.Problem;
import org.vexor.runtime.status.NodeLog;
import org.vexor.runtime.status.ReceiveHealth;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.crypto.Ed25519Signer;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.entry.BlockComponent;
import org.vexor.solana.entry.EntryChain;
import org.vexor.turbine.block.AssemblerOptions;
import org.vexor.turbine.block.BlockChecks;
import org.vexor.turbine.fec.DataShredSink;
import org.vexor.turbine.fec.ShredSink;
import org.vexor.turbine.shredder.BlockShredder;
import org.vexor.turbine.shredder.Shredder;
import org.vexor.turbine.source.ShredSource;
import org.vexor.turbine.source.ShredSources;
import org.vexor.turbine.tvu.TvuReceiver;
import org.vexor.turbine.verify.SlotLeaders;

final class TvuMonitorTest {
  private static final long SECOND_NS = 1_000_000_000L;

  private final long[] nowNs = {0};
  private final MemoryNetwork network = new MemoryNetwork(1, () -> nowNs[0]);
  private final PacketEngine senders = network.engine(EngineOptions.DEFAULT);
  private final PacketPort sender =
      senders.open(PortOptions.bind(Endpoint.parse("10.0.0.1:1")), (_, _) -> {});

  private final TvuReceiver receiver = newReceiver("10.0.0.2:9004", ShredSources.none());
  private final StringWriter log = new StringWriter();
  private final List<BackendReport> changes = new ArrayList<>();
  private final boolean[] isConsequence = {false};
  private final TvuMonitor monitor =
      new TvuMonitor(
          receiver,
          () -> nowNs[0],
          NodeLog.to(new PrintWriter(log)),
          changes::add,
          _ -> isConsequence[0]);

  private TvuReceiver newReceiver(String address, ShredSources sources) {
    return new TvuReceiver(
        new TvuReceiver.Wiring(
            network.engine(EngineOptions.DEFAULT),
            PortOptions.bind(Endpoint.parse(address)),
            1,
            SlotLeaders.always(Pubkey.of(new byte[Pubkey.LENGTH])),
            (_, _, _, _, _, _, _) -> true,
            AssemblerOptions.live(BlockChecks.NONE),
            () -> nowNs[0],
            new NodeListener() {},
            ShredSink.NONE,
            ShredSink.NONE,
            Optional.empty(),
            ShredSink.NONE,
            sources,
            DataShredSink.NONE));
  }

  @AfterEach
  void close() {
    receiver.onClose();
    senders.close();
  }

  private void runOneSecond(int datagrams) {
    for (int i = 0; i < datagrams; i++) {
      MemorySegment bytes = MemorySegment.ofArray(new byte[125]);
      assertTrue(sender.send(bytes, 0, 125, receiver.port().localEndpoint()));
    }
    senders.doWork();
    receiver.doWork();
    nowNs[0] += SECOND_NS;
    monitor.tick();
  }

  @Test
  void logsNoGuessWhileAnotherComponentReportsTheCause() {
    isConsequence[0] = true;
    for (int i = 0; i < 40; i++) {
      runOneSecond(0);
    }
    assertFalse(log.toString().contains("warning: TVU:"), log::toString);
    isConsequence[0] = false;
    runOneSecond(0);
    assertTrue(log.toString().contains("warning: TVU:"), log::toString);
  }

  @Test
  void logsTheMeasuredRateEveryTenSeconds() {
    for (int i = 0; i < 25; i++) {
      runOneSecond(i < 10 ? 100 : 40);
    }
    assertEquals(
        List.of(
            "TVU 100 packets/s, 0.1 Mbit/s, dropped 1000 (unknown_variant 1000) in 10 s, blocks complete 0",
            "TVU 40 packets/s, 0.0 Mbit/s, dropped 400 (unknown_variant 400) in 10 s, blocks complete 0"),
        log.toString().lines().filter(line -> line.contains("packets/s")).toList());
    assertEquals(40, monitor.status().lastSecond().orElseThrow().receivedPackets());
    assertEquals((10 * 100 + 15 * 40) / 25.0, lastMinuteRate(), 1e-9);
  }

  @Test
  void reportsWhyAllPacketsAreInvalid() {
    for (int i = 0; i < 12; i++) {
      runOneSecond(2);
    }
    List<String> lines =
        log.toString().lines().filter(line -> line.startsWith("warning: TVU:")).toList();
    assertEquals(1, lines.size(), log::toString);
    assertTrue(lines.getFirst().contains("packets (unknown_variant)"), lines::toString);
    assertTrue(monitor.receiveHealth().diagnosis().isPresent());
  }

  @Test
  void theClustersSlotIsTheHighestOfTheVerifiedTheQueuedAndTheRpcNodes() {
    var shredder = new Shredder(new Ed25519Signer(Keypair.fromSeed(new byte[32]))::sign, 1);
    shredder.startSlot(100, 99, new byte[32]);
    shredder.shred(
        new byte[100],
        0,
        100,
        1,
        true,
        (bytes, offset, length) ->
            assertTrue(
                sender.send(
                    MemorySegment.ofArray(bytes),
                    offset,
                    length,
                    receiver.port().localEndpoint())));
    runOneSecond(0);
    ReceiveHealth health = monitor.receiveHealth();
    health.compareWith(() -> 10, () -> "");
    assertEquals(100, health.clusterSlot(), "a lagging RPC node has no effect");
    health.includeQueues(() -> 115, Optional::empty);
    assertEquals(115, health.clusterSlot());
    health.compareWith(() -> 120, () -> "");
    assertEquals(120, health.clusterSlot());
  }

  @Test
  void aNodeThatWasFedWithoutGossipDoesNotBlameItsSettings() {
    var shredder = new Shredder(new Ed25519Signer(Keypair.fromSeed(new byte[32]))::sign, 1);
    shredder.startSlot(100, 99, new byte[32]);
    Endpoint tvu = receiver.port().localEndpoint();
    shredder.shred(
        new byte[100],
        0,
        100,
        1,
        true,
        (bytes, offset, length) ->
            assertTrue(sender.send(MemorySegment.ofArray(bytes), offset, length, tvu)));
    for (int i = 0; i < 31; i++) {
      runOneSecond(0);
    }
    Problem silence = monitor.receiveHealth().shredProblem().orElseThrow();
    assertEquals("no shreds received for 30 s", silence.reason());
    assertEquals(Problem.CHECKLIST, silence.action());
  }

  @Test
  void reportsWhyNoPacketsArrive() {
    for (int i = 0; i < 29; i++) {
      runOneSecond(0);
    }
    assertTrue(monitor.receiveHealth().diagnosis().isEmpty(), "too early to tell");
    runOneSecond(0);
    assertTrue(monitor.receiveHealth().diagnosis().orElseThrow().action().contains("--entrypoint"));
    var twin = new Problem("node Twin advertises the same address", "use another port");
    monitor.receiveHealth().joined(new FakeGossip(Optional.of(twin), Optional.empty(), false));
    runOneSecond(0);
    Problem known = monitor.receiveHealth().diagnosis().orElseThrow();
    assertTrue(known.reason().contains(twin.fact()), known::reason);
    assertEquals(twin.action(), known.action());
  }

  @Test
  void blamesTheSourcesOfANodeWithoutGossip() {
    var sources =
        new ShredSources(List.of(new ShredSource("feed", false)), ShredSink.NONE, ShredSink.NONE);
    TvuReceiver fed = newReceiver("10.0.0.3:9004", sources);
    try {
      ReceiveHealth health =
          new TvuMonitor(fed, () -> nowNs[0], (_, _) -> {}, _ -> {}, _ -> false).receiveHealth();
      assertEquals(
          "no shreds received: every --source is silent, and the TVU port is not advertised in"
              + " gossip",
          health.diagnoseSilence().reason());
      assertFalse(monitor.receiveHealth().diagnoseSilence().reason().contains("--source"));
    } finally {
      fed.onClose();
    }
  }

  @ParameterizedTest
  @CsvSource({"1, false", "9, true"})
  void mostBlocksMustBeComplete(int completeOfTen, boolean isWorking) {
    for (long slot = 1; slot <= 100; slot++) {
      List<byte[]> shreds = new ArrayList<>();
      ShredSink sink =
          (bytes, offset, length) -> shreds.add(Arrays.copyOfRange(bytes, offset, offset + length));
      var shredder = new BlockShredder(new Ed25519Signer(Keypair.fromSeed(new byte[32]))::sign, 1);
      shredder.begin(
          slot, new BlockComponent.Header(slot - 1, Hash.ZERO), new byte[32], sink::accept);
      var footer =
          new BlockComponent.Footer(
              Hash.ZERO, 0, "", Optional.empty(), Optional.empty(), Optional.empty());
      var _ = shredder.end(footer, new EntryChain(Hash.ZERO).tick(1), sink::accept);
      for (byte[] shred : slot % 10 < completeOfTen ? shreds : shreds.subList(0, 1)) {
        assertTrue(
            sender.send(
                MemorySegment.ofArray(shred), 0, shred.length, receiver.port().localEndpoint()));
        senders.doWork();
        receiver.doWork();
      }
      runOneSecond(0);
    }
    assertEquals(10L * completeOfTen, receiver.finishedBlocks());
    assertEquals(isWorking, monitor.receiveHealth().problem().isEmpty());
  }

  private Problem diagnose(Optional<Boolean> portCheck) {
    monitor.receiveHealth().joined(new FakeGossip(Optional.empty(), portCheck, false));
    monitor.receiveHealth().compareWith(() -> 0, () -> "RPC facts");
    for (int i = 0; i < 30; i++) {
      runOneSecond(0);
    }
    return monitor.receiveHealth().diagnosis().orElseThrow();
  }

  @Test
  void blamesTheFirewallOnlyIfThePortCheckFailed() {
    Problem closed = diagnose(Optional.of(false));
    assertTrue(closed.reason().contains("could not reach UDP port 9004 at start"), closed::reason);
    assertTrue(closed.action().contains("firewall"), closed::action);

    Problem open = diagnose(Optional.of(true));
    assertEquals(
        "no current block completed yet: no shreds received for 60 s; RPC facts; gossip facts",
        open.reason());
    assertEquals(Problem.CHECKLIST, open.action());
    assertEquals(Problem.CHECKLIST, diagnose(Optional.empty()).action());

    runOneSecond(200);
    Problem noise = monitor.receiveHealth().diagnosis().orElseThrow();
    assertTrue(noise.reason().contains("dropped the last 200 packets"), noise::reason);
    assertEquals(Problem.CHECKLIST, noise.action(), "stray packets explain nothing");
  }

  @Test
  void aHiddenAddressExplainsWhyNoPacketsArrive() {
    monitor.receiveHealth().joined(new FakeGossip(Optional.empty(), Optional.empty(), true));
    for (int i = 0; i < 30; i++) {
      runOneSecond(0);
    }
    assertEquals("add --masque-bind", monitor.receiveHealth().diagnosis().orElseThrow().action());
  }

  private record FakeGossip(
      Optional<Problem> diagnosis, Optional<Boolean> portCheck, boolean isHidden)
      implements ReceiveHealth.GossipState {
    @Override
    public Optional<Boolean> wasReachable(Endpoint local) {
      return portCheck;
    }

    @Override
    public String observation() {
      return "gossip facts";
    }
  }

  private double lastMinuteRate() {
    return monitor.status().lastMinute().orElseThrow().receivedPackets();
  }

  @Test
  void theFirstLineNamesTheBackend() {
    monitor.logStartup();
    assertEquals("TVU started with memory", log.toString().lines().findFirst().orElse(""));
    assertTrue(log.toString().contains("  port          10.0.0.2:9004"), log::toString);
    assertEquals(1, changes.size());
  }

  @Test
  void aBackendChangeIsReportedOnceWithItsReason() {
    var attempts = List.of(Attempt.inUse(Backend.AF_XDP));
    var first = new BackendReport(Backend.AF_XDP, "native, copy", Instant.EPOCH, attempts);
    var lost =
        new BackendReport(
            Backend.UDP,
            "recvmmsg/sendmmsg",
            Instant.EPOCH,
            List.of(
                new Attempt(Backend.AF_XDP, "interface v0 is down", "ip link set dev v0 up"),
                Attempt.inUse(Backend.UDP)));
    var now = new BackendReport[] {first};
    var backend = new BackendMonitor(() -> now[0]);
    assertEquals(Optional.empty(), backend.change());
    now[0] = lost;
    assertEquals(Optional.of(lost), backend.change());
    assertEquals(Optional.empty(), backend.change());
    assertEquals(
        "TVU now on UDP (recvmmsg/sendmmsg): not AF_XDP, interface v0 is down; fix: ip link set"
            + " dev v0 up",
        TvuText.change(lost));
    now[0] = first;
    assertEquals(
        "TVU now on AF_XDP (native, copy)", TvuText.change(backend.change().orElseThrow()));
  }
}
