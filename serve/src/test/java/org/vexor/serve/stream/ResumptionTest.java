package org.vexor.serve.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.vexor.proto.SlotStatus.SLOT_COMPLETED;
import static org.vexor.proto.SlotStatus.SLOT_DEAD;
import static org.vexor.proto.SlotStatus.SLOT_FINALIZED;
import static org.vexor.proto.SlotStatus.SLOT_PROCESSED;
import static org.vexor.serve.stream.StreamRig.all;
import static org.vexor.serve.stream.StreamRig.await;
import static org.vexor.serve.stream.StreamRig.status;
import static org.vexor.serve.stream.StreamRig.trace;

import io.grpc.Status;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.proto.CommitmentLevel;
import org.vexor.proto.GeyserGrpc;
import org.vexor.proto.ShredstreamProto;
import org.vexor.proto.ShredstreamProxyGrpc;
import org.vexor.proto.SubscribeRequest;
import org.vexor.proto.SubscribeRequestFilterSlots;
import org.vexor.proto.SubscribeRequestFilterTransactions;
import org.vexor.proto.SubscribeRequestPing;
import org.vexor.proto.SubscribeUpdate;
import org.vexor.turbine.store.ChainEntry;

/// Tests how subscribers resume a stream: commitment levels, `from_slot`, `Last-Event-ID` and gaps.
///
/// Traces list a transaction as `SLOT/INDEX`, a finalized slot as `F` and its number, and a dead
/// slot as `D` and its number. The commitment values 0, 1 and 2 are `PROCESSED`, `CONFIRMED` and
/// `FINALIZED`.
final class ResumptionTest {
  /// A ping as a client library with reconnection sends it.
  private static final SubscribeRequest PING =
      SubscribeRequest.newBuilder()
          .setPing(SubscribeRequestPing.getDefaultInstance())
          .putSlots("__autoreconnect", SubscribeRequestFilterSlots.getDefaultInstance())
          .build();

  private static final ChainEntry.Gap GAP =
      new ChainEntry.Gap(11, 14, ChainEntry.Reason.UNAVAILABLE);

  @TempDir private Path directory;

  private void storeInLedger(TestBlock... blocks) throws IOException {
    try (var rig = new StreamRig(directory)) {
      List.of(blocks).forEach(rig::receiveAndFinalize);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void blocksMissedDuringDowntimeAreDeliveredInOrder(int commitment) throws Exception {
    storeInLedger(TestBlock.of(9, 8), TestBlock.of(10, 9));
    try (var rig = new StreamRig(directory)) {
      var call = rig.subscribe(all().setCommitmentValue(commitment).setFromSlot(10));
      assertEquals("10/0 10/1 F10", trace(call.until(status(10, SLOT_FINALIZED))));
      var blocks = List.of(TestBlock.of(11, 10), TestBlock.of(14, 11), TestBlock.of(15, 14));
      blocks.reversed().forEach(block -> rig.receive(block.shreds()));
      blocks.forEach(block -> rig.finalized(block.chainEntry()));
      var updates = call.until(status(15, SLOT_FINALIZED));
      assertEquals(
          "11/0 11/1 14/0 14/1 15/0 15/1",
          trace(updates.stream().filter(SubscribeUpdate::hasTransaction).toList()));
      assertEquals(
          "F11 F14 F15", trace(updates.stream().filter(SubscribeUpdate::hasSlot).toList()));
    }
  }

  @Test
  void replayMaySwitchToLiveInsideABlock() throws Exception {
    try (var rig = new StreamRig(directory)) {
      rig.receiveAndFinalize(TestBlock.of(10, 9));
      // Only the first two FEC sets: the block's header and its first batch.
      rig.receive(TestBlock.of(11, 10).shreds().subList(0, 64));
      var call = rig.subscribe(all().setFromSlot(10));
      var updates = call.until(each -> each.getTransaction().getSlot() == 11);
      rig.receiveAndFinalize(TestBlock.of(11, 10));
      updates.addAll(call.until(status(11, SLOT_FINALIZED)));
      assertEquals(
          "10/0 10/1 11/0 11/1",
          trace(updates.stream().filter(SubscribeUpdate::hasTransaction).toList()));
    }
  }

  @Test
  void subscribersThatJoinAtAnyMomentGetEverythingOnce() throws Exception {
    try (var rig = new StreamRig(directory)) {
      var random = new Random(1);
      List<StreamRig.Call<SubscribeUpdate>> calls = new ArrayList<>();
      List<String> expected = new ArrayList<>();
      for (int slot = 10; slot <= 50; slot++) {
        var block = TestBlock.of(slot, slot - 1);
        // A test block has 160 data shreds. Shuffle a random suffix, and subscribe after a random
        // prefix has arrived.
        Collections.shuffle(block.shreds().subList(random.nextInt(160), 160), random);
        rig.receive(block.shreds().subList(0, random.nextInt(160)));
        calls.add(rig.subscribe(all().setFromSlot(10)));
        rig.receiveAndFinalize(block);
        expected.add(slot + "/0 " + slot + "/1");
      }
      for (var call : calls) {
        var updates = call.until(status(50, SLOT_FINALIZED));
        assertEquals(
            String.join(" ", expected),
            trace(updates.stream().filter(SubscribeUpdate::hasTransaction).toList()));
        assertEquals(
            41,
            updates.stream().filter(each -> each.getSlot().getStatus() == SLOT_FINALIZED).count());
      }
    }
  }

  @Test
  void aStoredBlockThatTheChainSkipsIsRetracted() throws Exception {
    try (var rig = new StreamRig(directory)) {
      rig.receiveAndFinalize(TestBlock.of(10, 9));
      rig.receive(TestBlock.of(11, 10).shreds());
    }
    try (var rig = new StreamRig(directory)) {
      var processed = rig.subscribe(all().setFromSlot(11));
      var finalized = rig.subscribe(all().setFromSlot(11).setCommitment(CommitmentLevel.FINALIZED));
      assertEquals("11/0 11/1", trace(processed.until(status(11, SLOT_PROCESSED))));
      rig.receiveAndFinalize(TestBlock.of(12, 10));
      assertTrue(trace(processed.until(status(12, SLOT_FINALIZED))).contains("D11"));
      assertEquals("12/0 12/1 F12", trace(finalized.until(status(12, SLOT_FINALIZED))));
    }
  }

  @Test
  void unavailableSlotsAreOutOfRange() throws Exception {
    storeInLedger(TestBlock.of(10, 9), TestBlock.of(15, 14));
    try (var rig = new StreamRig(directory)) {
      for (int commitment = 0; commitment < 3; commitment++) {
        rig.subscribe(all().setCommitmentValue(commitment).setFromSlot(3))
            .assertEnds(Status.Code.OUT_OF_RANGE, "from_slot 10");
        var call = rig.subscribe(all().setCommitmentValue(commitment).setFromSlot(10));
        call.assertEnds(Status.Code.OUT_OF_RANGE, "from_slot 15");
        assertEquals("10/0 10/1 F10", trace(call.updates()));
      }
    }
  }

  @Test
  void aGapIsReportedOnEveryOutput() throws Exception {
    try (var rig = new StreamRig(directory)) {
      var processed = rig.subscribe(all());
      var resumed = rig.subscribe(all().setFromSlot(10));
      var deshred = rig.deshred();
      var sseLines = rig.events("").body();
      var withoutSlotFilter = rig.subscribe(all().clearSlots());
      var shredstream =
          rig.call(
              rig.client,
              ShredstreamProxyGrpc.getSubscribeEntriesMethod(),
              ShredstreamProto.SubscribeEntriesRequest.getDefaultInstance());
      rig.receiveAndFinalize(TestBlock.of(10, 9));
      resumed.until(status(10, SLOT_FINALIZED));
      rig.finalized(GAP);
      assertEquals(
          GAP.describe(),
          processed.until(status(14, SLOT_DEAD)).getLast().getSlot().getDeadError());
      assertEquals(
          GAP.describe(),
          deshred.until(each -> each.getSlot().hasDeadError()).getLast().getSlot().getDeadError());
      resumed.assertEnds(Status.Code.OUT_OF_RANGE, GAP.describe());
      withoutSlotFilter.assertEnds(Status.Code.UNAVAILABLE, GAP.describe());
      shredstream.assertEnds(Status.Code.UNAVAILABLE, GAP.describe());
      assertTrue(sseLines.anyMatch("event: gap"::equals));
    }
  }

  @Test
  void serverSentEventsResumeFromLastEventId() throws Exception {
    storeInLedger(TestBlock.of(9, 8), TestBlock.of(10, 9), TestBlock.of(15, 14));
    try (var rig = new StreamRig(directory)) {
      var lines = rig.events("", "Last-Event-ID", "10").body();
      rig.receiveAndFinalize(TestBlock.of(16, 15));
      // Each block produces three `entries` events and two `slot` events (complete and final).
      // The numbers are event IDs, each of which is the slot at which to resume.
      String blockEvents = "entries entries entries slot slot";
      assertEquals(
          "%s 11 gap 15 %s 16 %s".formatted(blockEvents, blockEvents, blockEvents),
          lines
              .filter(line -> line.matches("(event|id): .*"))
              .map(line -> line.replaceAll(".*: ", ""))
              .takeWhile(value -> !value.equals("17"))
              .collect(Collectors.joining(" ")));
    }
  }

  @Test
  void withoutFinalityTheEventIdStopsAtAMissingParent() throws Exception {
    storeInLedger(TestBlock.of(9, 8));
    try (var rig = new StreamRig(directory)) {
      rig.finalityFailure = Optional.of("no rank map method");
      var sseLines = rig.events("").body();
      rig.receive(TestBlock.of(10, 9).shreds());
      rig.receive(TestBlock.of(12, 11).shreds());
      rig.receive(TestBlock.of(13, 12).shreds());
      assertEquals(
          List.of("id: 11", "id: 11"),
          sseLines
              .takeWhile(line -> !line.contains("\"slot\":13"))
              .filter(line -> line.startsWith("id:"))
              .toList());
    }
  }

  @Test
  void finalizedSubscribersShareTheBlockInMemory() throws Exception {
    try (var rig = new StreamRig(directory)) {
      var calls =
          Stream.generate(() -> rig.subscribe(all().setCommitment(CommitmentLevel.FINALIZED)))
              .limit(40)
              .toList();
      var live = rig.subscribe(all());
      var block = TestBlock.of(10, 9);
      rig.receive(block.shreds());
      live.until(status(10, SLOT_PROCESSED));
      rig.finalized(block.chainEntry());
      for (var call : calls) {
        assertEquals("10/0 10/1 F10", trace(call.until(status(10, SLOT_FINALIZED))));
      }
      assertEquals(0, rig.metric("ledger_reads"));
    }
  }

  @Test
  void aCallThatALibraryResumesWithItsLastPingIsRefused() throws Exception {
    try (var rig = new StreamRig(directory)) {
      rig.subscribe(PING.toBuilder())
          .assertEnds(Status.Code.FAILED_PRECONDITION, "repeat the whole request");
    }
  }

  @Test
  void aCallsFirstBlockEndsBeforeItsChild() throws Exception {
    try (var rig = new StreamRig(directory)) {
      var earlier = rig.subscribe(all());
      rig.receive(TestBlock.of(9, 8).shreds());
      earlier.until(status(9, SLOT_PROCESSED));
      var call = rig.subscribe(all());
      rig.receive(TestBlock.of(11, 10).shreds());
      rig.receive(TestBlock.of(10, 9).shreds());
      assertEquals(
          10, call.until(SubscribeUpdate::hasBlockMeta).getLast().getBlockMeta().getSlot());
    }
  }

  @Test
  void aCallDoesNotAwaitAParentThatEndedWhileTheClusterSlotWasStale() throws Exception {
    try (var rig = new StreamRig(directory)) {
      rig.clusterSlot = 5;
      var earlier = rig.subscribe(all());
      rig.receive(TestBlock.of(9, 5).shreds());
      earlier.until(status(9, SLOT_COMPLETED));
      var call = rig.subscribe(all());
      rig.receive(TestBlock.of(10, 9).shreds());
      assertEquals(
          10, call.until(SubscribeUpdate::hasBlockMeta).getLast().getBlockMeta().getSlot());
    }
  }

  @Test
  void aLaterRequestWithAPingChangesNeitherThePositionNorTheFilters() throws Exception {
    storeInLedger(TestBlock.of(10, 9));
    try (var rig = new StreamRig(directory)) {
      var call = GeyserGrpc.newBlockingV2Stub(rig.client.channel()).subscribe();
      var request = all().setFromSlot(10).setCommitment(CommitmentLevel.FINALIZED);
      call.write(request.build());
      while (!status(10, SLOT_FINALIZED).test(call.read())) {}
      call.write(
          request.clearTransactions().setPing(SubscribeRequestPing.getDefaultInstance()).build());
      while (!call.read().hasPong()) {}
      rig.receiveAndFinalize(TestBlock.of(11, 10));
      List<SubscribeUpdate> updates = new ArrayList<>();
      do {
        updates.add(call.read());
      } while (!status(11, SLOT_FINALIZED).test(updates.getLast()));
      assertEquals("11/0 11/1 F11", trace(updates));
    }
  }

  @Test
  void aFinalizedCallEndsAfterTheStoredBlocksIfTheValidatorSetIsMissing() throws Exception {
    storeInLedger(TestBlock.of(10, 9));
    try (var rig = new StreamRig(directory)) {
      rig.finalityFailure = Optional.of("no rank map method");
      var processed = rig.subscribe(all());
      rig.receive(TestBlock.of(11, 10).shreds());
      var call = rig.subscribe(all().setFromSlot(10).setCommitment(CommitmentLevel.FINALIZED));
      call.assertEnds(Status.Code.FAILED_PRECONDITION, "no rank map method");
      assertEquals("10/0 10/1 F10", trace(call.updates()));
      assertEquals("11/0 11/1", trace(processed.until(status(11, SLOT_PROCESSED))));
    }
  }

  @Test
  void aChangeOfFiltersKeepsThePosition() throws Exception {
    try (var rig = new StreamRig(directory)) {
      var call =
          GeyserGrpc.newBlockingV2Stub(rig.client.channel()).withCompression("gzip").subscribe();
      List<SubscribeUpdate> updates = new ArrayList<>();
      for (int slot = 10; slot < 13; slot++) {
        // The transactions of a slot pay to the keys 2 * slot and 2 * slot + 1. This filter matches
        // the first transaction of this slot, and would match the second of the next slot if it
        // were not replaced.
        var filter =
            SubscribeRequestFilterTransactions.newBuilder()
                .addAccountInclude(TestBlock.key(2L * slot).toString())
                .addAccountInclude(TestBlock.key(2L * slot + 3).toString());
        call.write(
            all()
                .putTransactions("t", filter.build())
                .setCommitment(CommitmentLevel.CONFIRMED)
                .build());
        call.write(PING);
        while (!call.read().hasPong()) {}
        rig.receiveAndFinalize(TestBlock.of(slot, slot - 1));
        do {
          updates.add(call.read());
        } while (!status(slot, SLOT_FINALIZED).test(updates.getLast()));
      }
      assertEquals("10/0 F10 11/0 F11 12/0 F12", trace(updates));
      call.cancel("done", null);
      await(() -> rig.metric("filter_accounts") == 0);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aChangeOfCommitmentSkipsNoBlock(boolean isToFinalized) throws Exception {
    try (var rig = new StreamRig(directory)) {
      var call = GeyserGrpc.newBlockingV2Stub(rig.client.channel()).subscribe();
      var request = all();
      call.write(request.setCommitmentValue(isToFinalized ? 0 : 2).build());
      call.write(PING);
      while (!call.read().hasPong()) {}
      rig.receiveAndFinalize(TestBlock.of(10, 9));
      while (!status(10, SLOT_FINALIZED).test(call.read())) {}
      var live = rig.subscribe(all());
      rig.receive(TestBlock.of(11, 10).shreds());
      live.until(status(11, SLOT_PROCESSED));
      call.write(PING);
      while (!call.read().hasPong()) {}
      call.write(request.setCommitmentValue(isToFinalized ? 2 : 0).build());
      call.write(PING);
      List<SubscribeUpdate> updates = new ArrayList<>();
      do {
        updates.add(call.read());
      } while (!updates.getLast().hasPong());
      rig.finalized(TestBlock.of(11, 10).chainEntry());
      do {
        updates.add(call.read());
      } while (!status(11, SLOT_FINALIZED).test(updates.getLast()));
      assertEquals("11/0 11/1 F11", trace(updates));
    }
  }

  @Test
  void aClusterResetEndsCallsThatWaitOnTheOldChain() throws Exception {
    storeInLedger(TestBlock.of(500, 9)); // records slot 10 as skipped
    try (var rig = new StreamRig(directory)) {
      var call = rig.subscribe(all().setCommitment(CommitmentLevel.FINALIZED));
      var sseLines = rig.events("?from_slot=501").body();
      rig.receiveAndFinalize(TestBlock.of(10, 9));
      call.assertEnds(Status.Code.UNAVAILABLE, "restarted");
      assertEquals(
          List.of("event: reset", "id: live"),
          sseLines.filter(line -> line.matches("(event|id):.*")).toList());

      // An EventSource reconnects to the same URL.
      var reconnection = rig.events("?from_slot=501", "Last-Event-ID", "live");
      assertEquals(200, reconnection.statusCode());
      rig.receiveAndFinalize(TestBlock.of(11, 10));
      assertTrue(reconnection.body().anyMatch("id: 12"::equals));
    }
  }
}
