package org.vexor.runtime.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.vexor.runtime.status.ComponentStatus;
import org.vexor.solana.Epochs;
import org.vexor.solana.Pubkey;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.rpc.RankMapRpc;
import org.vexor.solana.rpc.RpcClient;
import org.vexor.solana.rpc.RpcException;
import org.vexor.testkit.rpc.StubRpc;

final class EpochFollowerTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private final Pubkey leader = Keypair.generate().publicKey();
  private final byte[] key = new byte[Pubkey.LENGTH];
  private StubRpc rpc;
  private long nowNs;
  private EpochFollower follower;

  @BeforeEach
  void start() throws Exception {
    rpc = new StubRpc(leader.toString());
    follower = new EpochFollower(new RpcClient(rpc.url(), TIMEOUT), () -> nowNs, (_, _) -> {});
  }

  @AfterEach
  void stop() {
    follower.close();
    rpc.close();
  }

  @Test
  void knowsTheLeadersOfThisEpochAndTheNext() {
    assertTrue(follower.leaders().leader(0, key));
    assertEquals(leader, Pubkey.of(key));
    assertTrue(follower.leaders().leader(127, key));
    assertFalse(follower.leaders().leader(128, key));
    assertEquals(Map.of(leader, 1_000_000_000L), follower.stakes());
  }

  @Test
  void advancesWithTheClustersEpoch() {
    rpc.slot(130);
    follower.follow();
    assertTrue(follower.leaders().leader(191, key));
    assertTrue(follower.leaders().leader(64, key), "shreds of the epoch before may be late");

    assertEquals(Map.of(leader, 3_000_000_000L), follower.stakes());
    assertEquals(2, follower.latestPoll().epoch());
  }

  @Test
  void slotsAreShorterFromTheEpochAfterTheirFeature() {
    assertEquals(OptionalLong.empty(), follower.clusterParameters().slotMs());
    rpc.slot(64);
    follower.follow();
    assertEquals(OptionalLong.of(350), follower.clusterParameters().slotMs());
    rpc.slot(128);
    follower.follow();
    assertEquals(OptionalLong.of(250), follower.clusterParameters().slotMs());
  }

  @Test
  void detectsTheMigrationToAlpenglow() {
    assertEquals(new Consensus.Tower(), follower.clusterParameters().consensus());
    rpc.slot(80);
    follower.follow();
    Consensus now = follower.clusterParameters().consensus();
    assertEquals(new Consensus.Alpenglow(70), now);
    var epochs = new Epochs(StubRpc.SLOTS, false);
    assertFalse(now.isAlpenglowEpoch(127, epochs), "it began in the middle of this one");
    assertTrue(now.isAlpenglowEpoch(128, epochs));
  }

  @Test
  void keepsSchedulesAndDegradesDuringAnRpcOutage() {
    rpc.silent(true);
    follower.follow();
    assertTrue(follower.leaders().leader(127, key));
    ComponentStatus row = new LeadersRow(follower, () -> -1).status().getFirst();
    assertEquals(ComponentStatus.State.DEGRADED, row.state());
    assertTrue(row.reason().contains("503"), row.reason());
    rpc.silent(false);
    follower.follow();
    assertEquals(
        ComponentStatus.State.READY,
        new LeadersRow(follower, () -> -1).status().getFirst().state());
  }

  @Test
  void reportsAndRefetchesAnIncompleteSchedule() {
    rpc.assignedSlots(32);
    followAt(130);
    assertTrue(follower.leaders().leader(130, key));
    assertFalse(follower.leaders().leader(191, key));
    ComponentStatus row = new LeadersRow(follower, () -> -1).status().getFirst();
    assertEquals(ComponentStatus.State.DEGRADED, row.state());
    assertTrue(row.reason().contains("is incomplete"), row.reason());
    rpc.assignedSlots(StubRpc.SLOTS);
    nowNs += TimeUnit.SECONDS.toNanos(1);
    follower.follow();
    assertTrue(follower.leaders().leader(191, key));
    assertEquals(
        ComponentStatus.State.READY,
        new LeadersRow(follower, () -> -1).status().getFirst().state());
  }

  @Test
  void failsToStartWithoutAnRpcResponse() {
    var unreachable = new RpcClient(URI.create("http://127.0.0.1:1"), TIMEOUT);
    assertThrows(RpcException.class, () -> EpochFollower.start(unreachable));
  }

  private void followAt(long slot) {
    rpc.slot(slot);
    for (int i = 0; i < 4; i++) {
      follower.follow();
    }
  }

  @Test
  void fetchesTheNextValidatorSetAhead() {
    assertEquals(0, follower.ranks(63).orElseThrow().epoch());
    assertEquals(1, follower.ranks(64).orElseThrow().epoch());
    assertEquals(Optional.empty(), follower.ranks(128));
    assertEquals(Optional.empty(), follower.ranksFailure());
  }

  @Test
  void fallsBackToTheLegacyMethodAndRemembersIt() {
    rpc.rankMethod(RankMapRpc.LEGACY_METHOD);
    long before = rpc.calls(RankMapRpc.METHOD);
    followAt(200);
    assertEquals(4, follower.ranks(256).orElseThrow().epoch());
    assertEquals(before + 1, rpc.calls(RankMapRpc.METHOD));
  }

  @Test
  void reportsAMissingMethodUntilTheRpcNodeIsUpgraded() {
    rpc.rankMethod("");
    followAt(200);
    assertTrue(follower.ranksFailure().orElseThrow().contains("Agave 4.5"));
    assertTrue(follower.lacksRankMethod());
    assertTrue(follower.leaders().leader(200, key));
    assertEquals(1, rpc.calls(RankMapRpc.LEGACY_METHOD));
    rpc.rankMethod(RankMapRpc.METHOD);
    nowNs += TimeUnit.MINUTES.toNanos(1);
    follower.follow();
    assertEquals(Optional.empty(), follower.ranksFailure());
  }

  @Test
  void retainsHistoryAsFarBackAsRequested() {
    followAt(1_300);
    assertTrue(follower.ranks(1_300 - 1_024).isPresent());
    assertFalse(follower.ranks(100).isPresent() || follower.leaders().leader(100, key));
    follower.retainFrom(100);
    follower.follow();
    assertTrue(follower.ranks(100).isPresent() && follower.leaders().leader(100, key));
    follower.retainFrom(1_290);
    follower.follow();
    assertFalse(follower.ranks(100).isPresent() || follower.leaders().leader(100, key));
  }

  @Test
  void doesNotKeepRequestingPurgedEpochs() {
    rpc.purgeBefore(6_400);
    follower.retainFrom(0);
    long before = rpc.calls("getLeaderSchedule");
    followAt(6_400);
    assertEquals(before + 3, rpc.calls("getLeaderSchedule"));
    assertEquals(Optional.empty(), follower.latestPoll().failing());
  }

  @Test
  void theRowIsDegradedByALastingLagAndByAStalledPoll() {
    follower.compareWith(() -> 510);
    pollAfterSeconds(5, 11);
    assertEquals(Optional.empty(), follower.problem());
    pollAfterSeconds(12, 12);
    ComponentStatus lagging = new LeadersRow(follower, () -> 510).status().getFirst();
    assertEquals(ComponentStatus.State.DEGRADED, lagging.state());
    assertTrue(lagging.reason().endsWith("is 498 slots behind the shreds"), lagging.reason());
    assertEquals(498L, lagging.metrics().get("rpc_lag_slots"));
    assertEquals(Optional.empty(), follower.standstill());
    pollAfterSeconds(1, 510);
    assertEquals(Optional.empty(), follower.problem());
    nowNs += TimeUnit.SECONDS.toNanos(31);
    String silent = new LeadersRow(follower, () -> -1).status().getFirst().reason();
    assertTrue(silent.matches(".*from the RPC node for \\d+ s: .* does not respond"), silent);
  }

  @Test
  void aSlotThatStandsStillIsTheClustersUnlessShredsAdvance() {
    pollAfterSeconds(5, 11);
    assertEquals(Optional.of(Duration.ZERO), follower.standstill());
    pollAfterSeconds(15, 11);
    assertEquals(Optional.of(Duration.ofSeconds(15)), follower.standstill());
    assertEquals(Optional.empty(), follower.problem());
    String reason = new LeadersRow(follower, () -> -1).status().getFirst().reason();
    assertTrue(reason.endsWith("the RPC node's slot has not advanced for 15 s"), reason);

    follower.compareWith(() -> 50);
    pollAfterSeconds(17, 11);
    assertEquals(Optional.empty(), follower.standstill());
    assertTrue(follower.problem().orElseThrow().reason().endsWith("39 slots behind the shreds"));
  }

  private void pollAfterSeconds(int seconds, long slot) {
    nowNs += TimeUnit.SECONDS.toNanos(seconds);
    rpc.slot(slot);
    follower.follow();
  }

  @Test
  void turbineStakesAreThoseOfTheValidatorSet() {
    followAt(80);
    var stakes = new EpochStakes(Optional.empty(), Optional.of(follower));
    assertEquals(Optional.of(Map.of(leader, 2L)), stakes.of(stakes.epoch(127)));
    assertEquals(Optional.of(Map.of(leader, 3L)), stakes.of(stakes.epoch(128)));
    assertEquals(Optional.empty(), stakes.of(3));
  }
}
