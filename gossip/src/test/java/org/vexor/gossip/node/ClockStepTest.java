package org.vexor.gossip.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.vexor.gossip.TestIdentities.SHRED_VERSION;
import static org.vexor.gossip.TestIdentities.START_MS;
import static org.vexor.gossip.TestIdentities.address;
import static org.vexor.gossip.TestIdentities.key;
import static org.vexor.gossip.TestIdentities.signed;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.gossip.crds.ClientVersion;
import org.vexor.gossip.crds.ContactInfo;
import org.vexor.gossip.crds.SocketKey;
import org.vexor.gossip.node.SimulatedCluster.Member;
import org.vexor.gossip.table.InsertOutcome;
import org.vexor.gossip.table.Stakes;
import org.vexor.packet.Endpoint;

/// Steps the wall clock of nodes while their monotonic clock runs on.
final class ClockStepTest {
  private static final int NODES = 5;
  private static final int STEPPED = 3;
  private static final long HOUR_MS = 3_600_000;
  private static final Endpoint NEW_ADDRESS = Endpoint.parse("10.7.7.7:9000");

  private final SimulatedCluster cluster = new SimulatedCluster(5);

  @BeforeEach
  void start() {
    cluster.add(0, NODES);
    assertConvergesWithin(20_000);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @ParameterizedTest
  @ValueSource(longs = {HOUR_MS, -HOUR_MS, 100 * HOUR_MS})
  void keepsItsPeersAndTimersDuringAStep(long stepMs) {
    Member member = cluster.member(STEPPED);
    for (long offsetMs : new long[] {stepMs, 0}) {
      member.clockOffsetMs = offsetMs;
      cluster.run(1_000);
      long pullRequests = member.count(GossipCount.SENT_PULL_REQUESTS);
      cluster.run(1_000);
      assertTrue(member.count(GossipCount.SENT_PULL_REQUESTS) > pullRequests);
      assertEquals(NODES - 1, member.node.peerCount());
      assertEquals(0, member.count(GossipCount.VALUES_REMOVED));
      for (KnownContact contact : member.node.contacts()) {
        long ageMs = cluster.nowMs() + offsetMs - contact.lastUpdateMs();
        assertTrue(ageMs >= 0 && ageMs < 15_000, "age " + ageMs);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {HOUR_MS, -HOUR_MS})
  void reportsAWrongClockAndRejoinsAfterItsCorrection(long stepMs) {
    cluster.stakes(Stakes.of(Map.of(key(0), 1L))); // All others expire after 15 s.
    Member member = cluster.member(STEPPED);
    member.clockOffsetMs = stepMs;
    cluster.run(40_000);
    assertEquals(Optional.of(Duration.ofMillis(stepMs)), member.node.unconfirmedClockStep());
    assertEquals(START_MS, member.node.startUnixMs());
    member.clockOffsetMs = 0;
    long correctedMs = cluster.nowMs();
    cluster.run(300);
    assertEquals(
        correctedMs, cluster.member(0).node.contact(key(STEPPED)).orElseThrow().wallclockMs());
    assertEquals(Optional.empty(), member.node.unconfirmedClockStep());
    assertConvergesWithin(10_000);
  }

  /// Peers hold a contact info with a later wallclock: the step is within their tolerance, or they
  /// share the clock.
  @ParameterizedTest
  @ValueSource(longs = {700, 10_000, HOUR_MS})
  void aNewContactInfoWinsAfterABackwardStep(long stepMs) {
    Member member = cluster.member(STEPPED);
    List<Member> stepped = stepMs < HOUR_MS ? List.of(member) : cluster.members();
    stepped.forEach(each -> each.clockOffsetMs = stepMs);
    assertTrue(member.node.sockets(Map.of(SocketKey.GOSSIP, address(STEPPED))));
    cluster.run(200);
    stepped.forEach(each -> each.clockOffsetMs = 0);
    assertTrue(
        member.node.sockets(
            Map.of(SocketKey.GOSSIP, address(STEPPED), SocketKey.TVU, NEW_ADDRESS)));
    assertAllSee(SocketKey.TVU, 1_500);
    cluster.run(10_000);
    assertEquals(0, cluster.sum(GossipCount.DUPLICATE_INSTANCES));
    assertEquals(Optional.empty(), member.node.unconfirmedClockStep());
  }

  @Test
  void publishesAValueInPlaceOfOneFromTheFuture() {
    Member member = cluster.member(STEPPED);
    member.clockOffsetMs = HOUR_MS;
    member.node.publish(unixMs -> List.of(SimulatedCluster.snapshotHashes(STEPPED, 1, unixMs)));
    cluster.run(1_000);
    member.clockOffsetMs = 0;
    var value = SimulatedCluster.snapshotHashes(STEPPED, 2, cluster.nowMs());
    member.node.publish(_ -> List.of(value));
    cluster.run(1_000);
    assertEquals(List.of(value), cluster.member(0).events);
  }

  @Test
  void supersedesAPredecessorThatStartedWithAFastClock() {
    restartWithWrongClock(HOUR_MS, address(STEPPED));
    cluster.run(10_000);
    Member successor = restartWithWrongClock(0, NEW_ADDRESS);
    assertAllSee(SocketKey.GOSSIP, 15_000);
    assertEquals(List.of(), successor.events);
  }

  @Test
  void supersedesItsPredecessorAfterStartingWithASlowClock() {
    Member successor = restartWithWrongClock(-HOUR_MS, NEW_ADDRESS);
    long startMs = cluster.nowMs() - 2_000;
    assertAllSee(SocketKey.GOSSIP, 15_000);
    assertEquals(List.of(), successor.events);
    assertEquals(startMs, successor.node.startUnixMs());
  }

  @Test
  void stillYieldsToANewerInstanceAfterSteps() {
    Member member = cluster.member(STEPPED);
    member.clockOffsetMs = HOUR_MS;
    cluster.run(2_000);
    Member newer = cluster.add(STEPPED, NEW_ADDRESS, cluster.nowMs() * 1000);
    cluster.run(5_000);
    member.clockOffsetMs = 0;
    cluster.run(15_000);
    assertTrue(member.node.counters().get(InsertOutcome.DUPLICATE_INSTANCE) > 0);
    assertEquals(List.of(), newer.events);
  }

  @Test
  void neverSupersedesAnotherClient() {
    pullOwnIdentity(START_MS - 1_000, new ClientVersion(4, 5, 0, 0, 0, 3));
    assertYielded();
  }

  /// Peers hold contact infos of different ages for one running instance.
  @Test
  void doesNotSupersedeAnInstanceAfterYieldingToIt() {
    pullOwnIdentity(cluster.nowMs(), ClientVersion.VEXOR);
    pullOwnIdentity(START_MS - 1_000, ClientVersion.VEXOR);
    assertYielded();
  }

  /// Delivers a pull response with the contact info of a second instance that has a greater outset.
  private void pullOwnIdentity(long wallclockMs, ClientVersion version) {
    ContactInfo other =
        ContactInfo.of(
            key(STEPPED),
            wallclockMs,
            (START_MS + HOUR_MS) * 1000,
            SHRED_VERSION,
            version,
            Map.of(SocketKey.GOSSIP, NEW_ADDRESS));
    cluster.member(STEPPED).node.offer(List.of(signed(STEPPED, other)));
    cluster.run(1_000);
  }

  private void assertYielded() {
    assertEquals(
        START_MS * 1000, cluster.member(0).node.contact(key(STEPPED)).orElseThrow().outsetUs());
    assertTrue(cluster.member(STEPPED).count(GossipCount.DUPLICATE_INSTANCES) > 0);
  }

  /// Restarts the node with a wall clock that is off by `offsetMs` for its first 2 s.
  private Member restartWithWrongClock(long offsetMs, Endpoint bind) {
    cluster.remove(cluster.member(STEPPED));
    cluster.run(1_000);
    Member member = cluster.add(STEPPED, bind, (cluster.nowMs() + offsetMs) * 1000);
    member.clockOffsetMs = offsetMs;
    cluster.run(2_000);
    member.clockOffsetMs = 0;
    return member;
  }

  private void assertAllSee(SocketKey socket, long timeoutMs) {
    assertTrue(
        cluster.runUntil(
                () ->
                    cluster.members().stream()
                        .map(member -> member.node.contact(key(STEPPED)))
                        .map(contact -> contact.flatMap(info -> info.socket(socket)))
                        .allMatch(Optional.of(NEW_ADDRESS)::equals),
                timeoutMs)
            >= 0,
        "not within " + timeoutMs + " ms");
  }

  private void assertConvergesWithin(long timeoutMs) {
    assertTrue(cluster.runUntil(() -> cluster.convergedCount() == NODES, timeoutMs) >= 0);
  }
}
