package org.vexor.runtime.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.Writer;
import java.net.DatagramSocket;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.vexor.gossip.bootstrap.EchoAnswer;
import org.vexor.gossip.bootstrap.IpEchoClient.Outcome.Answered;
import org.vexor.gossip.crds.IpAddress;
import org.vexor.gossip.crds.SocketKey;
import org.vexor.packet.Endpoint;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.runtime.status.NodeLog;
import org.vexor.solana.crypto.Keypair;
import org.vexor.testkit.Await;
import org.vexor.testkit.net.FreePorts;

/// A running node whose entrypoints change their answers.
final class RecoveryTest {
  private static final int VERSION = 7;
  private static final Endpoint LOCAL = Endpoint.loopback(0);
  private static final long MINUTE_NS = TimeUnit.MINUTES.toNanos(1);

  private final AtomicInteger exits = new AtomicInteger();

  private static Entrypoints.Survey survey(
      List<Endpoint> resolved, Endpoint seen, int... versions) {
    return new Entrypoints.Survey(
        resolved,
        IntStream.of(versions)
            .mapToObj(
                version ->
                    new Answered(
                        LOCAL, new EchoAnswer(IpAddress.of(seen), OptionalInt.of(version))))
            .toList(),
        List.of());
  }

  private static JoinPlan plan(Entrypoints.Survey survey, boolean isPinned) {
    return new JoinPlan(
        Keypair.generate(),
        VERSION,
        LOCAL,
        LOCAL,
        List.of(),
        Optional.empty(),
        Optional.of(
            new JoinPlan.Supervision(
                () -> survey, isPinned, false, List.of(), List.of(), Optional::empty, false)),
        UnaryOperator.identity(),
        false);
  }

  private Membership join(Entrypoints.Survey survey, boolean isPinned) {
    return join(plan(survey, isPinned));
  }

  private Membership join(JoinPlan plan) {
    return Membership.join(
        plan,
        Map.of(),
        Map::of,
        NodeLog.to(new PrintWriter(Writer.nullWriter())),
        exits::incrementAndGet,
        vote -> {});
  }

  private static void tickUntil(Membership member, BooleanSupplier done)
      throws InterruptedException {
    for (int i = 0; !done.getAsBoolean(); i++) {
      assertTrue(i < 6_000, "timed out");
      member.updateAddress(SocketKey.TVU, LOCAL.anyLocal().withPort(9004));
      member.tick(i * MINUTE_NS);
      Thread.sleep(10);
    }
  }

  @Test
  void exitsAfterAClusterRestart() throws InterruptedException {
    try (Membership member = join(survey(List.of(), LOCAL, 8, VERSION, 8), false)) {
      tickUntil(member, member::mustExit);
      assertEquals(1, exits.get());
    }
  }

  @Test
  void onlyReportsARestartIfTheVersionIsPinned() throws InterruptedException {
    try (Membership member = join(survey(List.of(), LOCAL, 8), true)) {
      tickUntil(
          member, () -> new GossipRow(member).status().getFirst().reason().contains("7 to 8"));
      assertEquals(0, exits.get());
    }
  }

  @Test
  void ignoresANewVersionWhileTrafficArrives() {
    Entrypoints.Survey survey = survey(List.of(), LOCAL, 8);
    var monitor = new EntrypointMonitor(() -> survey, Runnable::run, 0);
    assertEquals(Optional.empty(), monitor.poll(plan(survey, false), false, MINUTE_NS - 1));
    assertEquals(
        OptionalInt.empty(),
        monitor.poll(plan(survey, false), false, MINUTE_NS).orElseThrow().shredVersion());
  }

  @Test
  void advertisesANewAddressToANewlyResolvedEntrypoint() throws InterruptedException {
    Endpoint moved = Endpoint.parse("127.0.0.2:9004");
    try (Membership entrypoint = join(survey(List.of(), LOCAL), false);
        Membership member =
            join(survey(List.of(entrypoint.node().gossip()), moved, VERSION), false)) {
      tickUntil(
          member,
          () ->
              entrypoint.node().contacts().stream()
                  .anyMatch(peer -> peer.info().socket(SocketKey.TVU).equals(Optional.of(moved))));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "true,  false, READY,    port",
    "false, false, DEGRADED, could not reach UDP port",
    "true,  true,  DEGRADED, the port is random"
  })
  void reportsAClosedGossipPortAlthoughPeersRespond(
      boolean isReachable, boolean isTaken, String state, String reason) throws Exception {
    Entrypoints.Survey survey = survey(List.of(), LOCAL);
    try (var other = new DatagramSocket(LOCAL.toSocketAddress());
        Membership entrypoint = join(survey, false)) {
      Endpoint bind = Endpoint.loopback(isTaken ? other.getLocalPort() : FreePorts.reserve());
      var checks =
          new JoinPlan.Supervision(
              () -> survey,
              false,
              true,
              isReachable ? List.of() : List.of(bind),
              isReachable ? List.of(bind) : List.of(),
              Optional::empty,
              false);
      var plan =
          new JoinPlan(
              Keypair.generate(),
              VERSION,
              bind,
              LOCAL,
              List.of(entrypoint.node().gossip()),
              Optional.empty(),
              Optional.of(checks),
              UnaryOperator.identity(),
              false);
      try (Membership member = join(plan)) {
        Await.until(() -> "a peer", () -> !member.node().contacts().isEmpty());
        ComponentStatus row = new GossipRow(member).status().getFirst();
        assertEquals(state, row.state().name(), row.reason());
        assertTrue(row.reason().contains(reason), row.reason());
      }
    }
  }
}
