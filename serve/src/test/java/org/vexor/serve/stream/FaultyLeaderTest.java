package org.vexor.serve.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.vexor.proto.SlotStatus.SLOT_COMPLETED;
import static org.vexor.proto.SlotStatus.SLOT_DEAD;
import static org.vexor.proto.SlotStatus.SLOT_FINALIZED;
import static org.vexor.proto.SlotStatus.SLOT_PROCESSED;
import static org.vexor.serve.stream.StreamRig.all;
import static org.vexor.serve.stream.StreamRig.status;
import static org.vexor.serve.stream.StreamRig.trace;

import io.grpc.Status;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.proto.GetSlotRequest;
import org.vexor.proto.GeyserGrpc;
import org.vexor.proto.ShredstreamProto;
import org.vexor.proto.ShredstreamProxyGrpc;
import org.vexor.proto.SubscribeUpdate;
import org.vexor.turbine.entries.LiveBlocks;
import org.vexor.turbine.store.ChainEntry;

/// Tests the streams with a leader that equivocates, or sends blocks long before their slots.
final class FaultyLeaderTest {
  private static final int SHREDS_OF_TWO_FEC_SETS = 64;

  @TempDir private Path directory;

  /// Mixes the first two FEC sets of a competing block with the rest of the finalized block. With
  /// 300 transactions in the competing block, the first batch spans FEC sets of both blocks and
  /// cannot be parsed. In the traces, `10/0` is transaction 0 of slot 10, and `D10` and `F10`
  /// report slot 10 as dead and as finalized.
  @ParameterizedTest
  @ValueSource(ints = {1, 300})
  void aMixOfTwoBlocksIsRetractedWithoutAGap(int transactions) throws Exception {
    var block = TestBlock.of(10, 9, List.of(), TestBlock.transfers(1, 2));
    List<byte[]> competingShreds = TestBlock.large(10, 1, transactions).shreds();
    try (var rig = new StreamRig(directory)) {
      var call = rig.subscribe(all());
      rig.receive(competingShreds.subList(0, SHREDS_OF_TWO_FEC_SETS));
      rig.receive(block.shreds().subList(SHREDS_OF_TWO_FEC_SETS, block.shreds().size()));
      assertEquals(1, rig.assembler.finishedBlocks());
      SubscribeUpdate outcome =
          call.until(status(10, SLOT_DEAD).or(SubscribeUpdate::hasBlockMeta)).getLast();
      assertEquals(SLOT_DEAD, outcome.getSlot().getStatus());

      rig.assembler.reopen(block.chainEntry().block());
      rig.receiveAndFinalize(block);
      assertEquals("D10 10/0 10/1", trace(call.until(status(10, SLOT_PROCESSED))));
      assertEquals("F10", trace(call.until(status(10, SLOT_FINALIZED))));
      assertEquals(0, rig.metric("gaps"));
      assertEquals(0, rig.metric("unknown_formats"));
    }
  }

  @Test
  void anAbortedBlockIsDeadAndNeverComplete() throws Exception {
    try (var rig = new StreamRig(directory)) {
      var call = rig.subscribe(all());
      var sseLines = rig.events("").body();
      rig.receive(TestBlock.aborted(10, 9));
      rig.receive(TestBlock.of(11, 9).shreds());
      SubscribeUpdate outcome =
          call.until(status(10, SLOT_DEAD).or(SubscribeUpdate::hasBlockMeta)).getLast();
      assertEquals(LiveBlocks.ABORTED, outcome.getSlot().getDeadError());
      assertEquals(
          List.of("data: {\"slot\":10,\"reason\":\"" + LiveBlocks.ABORTED + "\"}"),
          sseLines.dropWhile(line -> !line.equals("event: taken_back")).skip(1).limit(1).toList());
      assertEquals("11/0 11/1", trace(call.until(status(11, SLOT_PROCESSED))));
      assertEquals(0, rig.metric("gaps"));
      assertEquals(0, rig.metric("unknown_formats"));
    }
  }

  @Test
  void prematureBlocksDoNotRaiseTheNewestSlot() throws Exception {
    try (var rig = new StreamRig(directory)) {
      receivePrematureBlocks(rig, 10);
      assertEquals(10, processedSlot(rig));
      rig.clusterSlot = 11;
      assertEquals(11, processedSlot(rig));
      rig.finalized(TestBlock.of(10, 9).chainEntry());
    }
    try (var restarted = new StreamRig(directory)) {
      assertEquals(10, processedSlot(restarted));
    }
  }

  /// A premature block can move the node's estimate of the cluster's slot ahead. The test runs with
  /// a correct estimate (10) and with one that is too high (40).
  @ParameterizedTest
  @ValueSource(longs = {10, 40})
  void aGapEndsTheCallsThatJoinedAfterPrematureBlocks(long clusterSlot) throws Exception {
    try (var rig = new StreamRig(directory)) {
      receivePrematureBlocks(rig, clusterSlot);
      var geyserCall = rig.subscribe(all().clearSlots());
      var shredstreamCall =
          rig.call(
              rig.client,
              ShredstreamProxyGrpc.getSubscribeEntriesMethod(),
              ShredstreamProto.SubscribeEntriesRequest.getDefaultInstance());
      rig.finalized(new ChainEntry.Gap(8, 9, ChainEntry.Reason.UNAVAILABLE));
      rig.finalized(TestBlock.of(10, 9).chainEntry());
      rig.receiveAndFinalize(TestBlock.of(11, 10));
      var gap = new ChainEntry.Gap(12, 13, ChainEntry.Reason.UNAVAILABLE);
      rig.finalized(gap);
      geyserCall.assertEnds(Status.Code.UNAVAILABLE, gap.describe());
      shredstreamCall.assertEnds(Status.Code.UNAVAILABLE, gap.describe());
    }
  }

  /// Sets the estimate of the cluster's slot, and feeds in the block of slot 10 and then four
  /// premature blocks, for slots 5,000 to 5,003.
  private static void receivePrematureBlocks(StreamRig rig, long clusterSlot) throws Exception {
    rig.clusterSlot = clusterSlot;
    var call = rig.subscribe(all());
    rig.receive(TestBlock.of(10, 9).shreds());
    for (long slot = 5_000; slot < 5_004; slot++) {
      rig.receive(TestBlock.of(slot, slot - 1).shreds());
    }
    call.until(status(5_003, SLOT_COMPLETED));
  }

  private static long processedSlot(StreamRig rig) {
    return GeyserGrpc.newBlockingStub(rig.client.channel())
        .getSlot(GetSlotRequest.getDefaultInstance())
        .getSlot();
  }
}
