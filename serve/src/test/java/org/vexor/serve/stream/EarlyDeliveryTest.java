package org.vexor.serve.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.proto.ShredstreamProto;
import org.vexor.proto.ShredstreamProxyGrpc;
import org.vexor.proto.SlotStatus;
import org.vexor.proto.SubscribeUpdateDeshred;
import org.vexor.serve.stream.grpc.DeliveryDelays;
import org.vexor.solana.Hash;
import org.vexor.solana.Signature;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.solana.entry.EntryBatchReader;
import org.vexor.solana.entry.EntryBatches;
import org.vexor.solana.entry.EntryRefusal;
import org.vexor.turbine.shred.ShredView;

/// `SubscribeEntries` and `SubscribeDeshred` deliver entries before their batch is complete, and
/// each of them once.
final class EarlyDeliveryTest {
  private static final int TRANSACTIONS = 200;

  /// The header takes shreds 0 to 31, and the batch 32 to 95.
  private static final TestBlock BLOCK = block(0);

  /// The number of entries, of 263 bytes each, in the batch's first 10 shreds.
  private static final int EARLY = 36;

  @TempDir Path directory;

  private static TestBlock block(long firstAmount) {
    return TestBlock.withOneBatch(
        10,
        TestBlock.transfers(LongStream.range(firstAmount, firstAmount + TRANSACTIONS).toArray()));
  }

  @Test
  void entriesArriveEarlyAndOnceAlsoForACallThatStartsInsideTheBatch() throws Exception {
    try (var rig = new StreamRig(directory)) {
      var early = subscribeEntries(rig);
      rig.receive(BLOCK.shreds().subList(0, 42));
      assertEquals(BLOCK.signatures().subList(0, EARLY), take(early, EARLY));

      var late = subscribeEntries(rig);
      rig.receive(BLOCK.shreds().subList(42, 70));
      List<String> received = take(early, 1);
      rig.receive(BLOCK.shreds());
      received.addAll(take(early, TRANSACTIONS - EARLY - received.size()));
      assertEquals(BLOCK.signatures().subList(EARLY, TRANSACTIONS), received);
      assertEquals(BLOCK.signatures(), take(late, TRANSACTIONS));

      TestBlock next = TestBlock.of(11, 10);
      rig.receive(next.shreds());
      assertEquals(next.signatures(), take(early, 2));
      assertEquals(next.signatures(), take(late, 2));
    }
  }

  @Test
  void aDeshredUpdateNamesTheShredsUpToTheEndOfItsSet() throws Exception {
    try (var rig = new StreamRig(directory)) {
      var call = rig.deshred();
      rig.receive(BLOCK.shreds().subList(0, 42));
      List<SubscribeUpdateDeshred> updates = until(call, BLOCK.signatures().get(EARLY - 1));
      assertEquals("32-64", shreds(updates.getLast()));
      rig.receive(BLOCK.shreds());
      updates.addAll(call.until(update -> has(update, SlotStatus.SLOT_COMPLETED)));
      assertEquals("32-96", shreds(updates.get(updates.size() - 2)));
      assertEquals(BLOCK.signatures(), signatures(updates));
    }
  }

  @Test
  void aReplacementIsDeliveredWholeAfterItsPredecessorsPiecesAreRetracted() throws Exception {
    try (var rig = new StreamRig(directory)) {
      var call = rig.deshred();
      TestBlock other = block(1_000);
      other.shreds().subList(0, 42).forEach(shred -> accept(rig, shred, 0));
      var _ = until(call, other.signatures().get(EARLY - 1));
      rig.streams.outputs.blocks().replaced(new BlockRef(10, Hash.ZERO));
      assertEquals(List.of(), signatures(call.until(update -> has(update, SlotStatus.SLOT_DEAD))));
      rig.receive(BLOCK.shreds());
      assertEquals(
          BLOCK.signatures(),
          signatures(call.until(update -> has(update, SlotStatus.SLOT_COMPLETED))));
    }
  }

  @Test
  void theDelayIsMeasuredFromTheShredsArrival() throws Exception {
    try (var rig = new StreamRig(directory)) {
      var call = rig.deshred();
      long receivedNs = System.nanoTime();
      Thread.sleep(20);
      BLOCK.shreds().subList(0, 42).forEach(shred -> accept(rig, shred, receivedNs));
      var _ = until(call, BLOCK.signatures().get(EARLY - 1));
      StreamRig.await(() -> rig.streams.outputs.delays().recent().isPresent());
      DeliveryDelays.Counts counts = rig.streams.outputs.delays().counts();
      assertEquals(0, counts.upTo().get(DeliveryDelays.BOUNDS_NS.indexOf(10_000_000L)));
      assertTrue(counts.sumNs() / counts.count() < System.nanoTime() - receivedNs);
      assertTrue(rig.streams.status().getFirst().toString().contains("delay p50"));
    }
  }

  private static void accept(StreamRig rig, byte[] shred, long receivedNs) {
    var view = new ShredView();
    view.parse(shred, 0, shred.length);
    rig.streams.outputs.sink().accept(view, receivedNs);
    rig.streams.outputs.sink().flush();
  }

  private static StreamRig.Call<ShredstreamProto.Entry> subscribeEntries(StreamRig rig) {
    return rig.call(
        rig.client,
        ShredstreamProxyGrpc.getSubscribeEntriesMethod(),
        ShredstreamProto.SubscribeEntriesRequest.getDefaultInstance());
  }

  /// Takes messages until they have at least `count` transactions, and returns the signatures.
  private static List<String> take(StreamRig.Call<ShredstreamProto.Entry> call, int count)
      throws InterruptedException {
    List<String> signatures = new ArrayList<>();
    var reader = new EntryBatchReader();
    while (signatures.size() < count) {
      byte[] bytes = call.until(_ -> true).getFirst().getEntries().toByteArray();
      assertEquals(EntryRefusal.NONE, reader.wrap(bytes, 0, bytes.length));
      EntryBatches.copy(reader).stream()
          .flatMap(entry -> entry.transactions().stream())
          .forEach(transaction -> signatures.add(transaction.signatures().getFirst().toString()));
      assertEquals(bytes.length, reader.consumedBytes());
    }
    return signatures;
  }

  private static List<SubscribeUpdateDeshred> until(
      StreamRig.Call<SubscribeUpdateDeshred> call, String signature) throws InterruptedException {
    return call.until(update -> signatures(List.of(update)).contains(signature));
  }

  private static boolean has(SubscribeUpdateDeshred update, SlotStatus status) {
    return update.hasSlot() && update.getSlot().getStatus() == status;
  }

  private static List<String> signatures(List<SubscribeUpdateDeshred> updates) {
    return updates.stream()
        .filter(SubscribeUpdateDeshred::hasDeshredTransaction)
        .map(update -> update.getDeshredTransaction().getTransaction().getSignature())
        .map(bytes -> Signature.of(bytes.toByteArray()).toString())
        .toList();
  }

  private static String shreds(SubscribeUpdateDeshred update) {
    var transaction = update.getDeshredTransaction().getTransaction();
    return transaction.getCompletedDataSetStartingShredIndex()
        + "-"
        + transaction.getCompletedDataSetEndingShredIndexExclusive();
  }
}
