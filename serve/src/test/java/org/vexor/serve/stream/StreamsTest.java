package org.vexor.serve.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.vexor.proto.SlotStatus.SLOT_DEAD;
import static org.vexor.proto.SlotStatus.SLOT_FINALIZED;
import static org.vexor.proto.SlotStatus.SLOT_PROCESSED;
import static org.vexor.serve.stream.StreamRig.all;
import static org.vexor.serve.stream.StreamRig.status;
import static org.vexor.serve.stream.StreamRig.trace;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.proto.CommitmentLevel;
import org.vexor.proto.ShredstreamProto;
import org.vexor.proto.ShredstreamProxyGrpc;
import org.vexor.proto.SubscribeRequestFilterBlockFooter;
import org.vexor.proto.SubscribeRequestFilterEntry;
import org.vexor.proto.SubscribeRequestFilterTransactions;
import org.vexor.proto.SubscribeUpdate;
import org.vexor.proto.SubscribeUpdateDeshred;
import org.vexor.proto.SubscribeUpdateEntry;
import org.vexor.serve.stream.grpc.GrpcConfig;
import org.vexor.solana.Base58;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.solana.transaction.AddressTable;
import org.vexor.testkit.Fixtures;
import org.vexor.turbine.capture.Capture;
import org.vexor.turbine.capture.CaptureReader;

/// Tests the live delivery of blocks on all stream outputs. Traces list a transaction as
/// `SLOT/INDEX`, and a finalized slot as `F` and its number.
final class StreamsTest {
  @TempDir private Path directory;

  @Test
  void agaveBlocksAreTheSameLiveAndReplayed() throws Exception {
    Path capture = Fixtures.solana("validator/agave-4.5.0-slots-157-159.bin.gz");
    var request = all().putEntry("e", SubscribeRequestFilterEntry.getDefaultInstance());
    List<SubscribeUpdate> live;
    try (var rig = new StreamRig(directory)) {
      var call = rig.subscribe(request);
      List<byte[]> datagrams = new ArrayList<>();
      assertInstanceOf(Capture.Recognised.class, CaptureReader.read(capture, datagrams::add));
      rig.receive(datagrams);
      live = withoutTimestamps(call.until(status(159, SLOT_PROCESSED)));
    }
    List<Long> transactionCounts = new ArrayList<>();
    long transactionsInBlock = 0;
    var lastEntry = SubscribeUpdateEntry.getDefaultInstance();
    for (SubscribeUpdate update : live) {
      if (update.hasTransaction()) {
        assertEquals(transactionsInBlock++, update.getTransaction().getTransaction().getIndex());
        assertFalse(update.getTransaction().getTransaction().hasMeta());
      } else if (update.hasEntry()) {
        lastEntry = update.getEntry();
      } else if (update.hasBlockMeta()) {
        assertEquals(transactionsInBlock, lastEntry.getStartingTransactionIndex());
        assertEquals(lastEntry.getIndex() + 1, update.getBlockMeta().getEntriesCount());
        assertEquals(
            Base58.encode(lastEntry.getHash().toByteArray()), update.getBlockMeta().getBlockhash());
        transactionCounts.add(update.getBlockMeta().getExecutedTransactionCount());
        transactionsInBlock = 0;
      }
    }
    assertEquals(List.of(15L, 13L, 48L), transactionCounts);
    try (var rig = new StreamRig(directory)) {
      assertEquals(
          live,
          withoutTimestamps(
              rig.subscribe(request.setFromSlot(157)).until(status(159, SLOT_PROCESSED))));
    }
  }

  private static List<SubscribeUpdate> withoutTimestamps(List<SubscribeUpdate> updates) {
    return updates.stream()
        .filter(each -> !each.hasPing())
        .map(each -> each.toBuilder().clearCreatedAt().build())
        .toList();
  }

  @Test
  void subscribeKeepsBlockOrderWhileDeshredAndShredstreamSendOnArrival() throws Exception {
    try (var rig = new StreamRig(directory)) {
      var ordered = rig.subscribe(all());
      var deshred = rig.deshred();
      var shredstream =
          rig.call(
              rig.client,
              ShredstreamProxyGrpc.getSubscribeEntriesMethod(),
              ShredstreamProto.SubscribeEntriesRequest.getDefaultInstance());
      var block = TestBlock.of(10, 9);
      // Only the second batch (shreds 64 to 95), and the preceding shred, which shows where that
      // batch begins.
      rig.receive(block.shreds().subList(63, 96));
      assertEquals(
          block.signatures().getLast(),
          Base58.encode(
              deshred
                  .until(each -> each.hasDeshredTransaction())
                  .getLast()
                  .getDeshredTransaction()
                  .getTransaction()
                  .getSignature()
                  .toByteArray()));
      assertEquals(10, shredstream.until(_ -> true).getLast().getSlot());
      rig.receiveAndFinalize(block);
      assertEquals("10/0 10/1 F10", trace(ordered.until(status(10, SLOT_FINALIZED))));
    }
  }

  /// In the scenarios `updated` and `shuffled`, the leader switches the block's parent, and the
  /// shreds arrive in order or in random order. In `replaced` and `partly replaced`, all or part of
  /// a competing block arrives first.
  @ParameterizedTest
  @ValueSource(strings = {"updated", "shuffled", "replaced", "partly replaced"})
  void onlyTheFinalizedBlockRemainsAfterRetractions(String scenario) throws Exception {
    var block =
        TestBlock.of(
            10,
            8,
            scenario.equals("replaced") ? List.of() : TestBlock.transfers(1, 2),
            TestBlock.transfers(2, 3, 4));
    try (var rig = new StreamRig(directory)) {
      var geyser = rig.subscribe(all());
      var deshred = rig.deshred();
      var sseLines = rig.events("").body();
      List<byte[]> shreds = new ArrayList<>(block.shreds());
      if (scenario.equals("shuffled")) {
        Collections.shuffle(shreds, new Random(3));
      } else if (scenario.endsWith("replaced")) {
        var competingShreds =
            TestBlock.of(10, 8, List.of(), TestBlock.transfers(2, 5, 6, 7)).shreds();
        rig.receive(
            scenario.equals("replaced") ? competingShreds : competingShreds.subList(0, 130));
        rig.assembler.reopen(block.chainEntry().block());
      }
      rig.receive(shreds);
      rig.finalized(block.chainEntry());
      assertEquals(block.signatures(), signaturesFromSubscribe(geyser));
      assertEquals(block.signatures(), signaturesFromDeshred(deshred));
      assertEquals(block.signatures(), signaturesFromSse(sseLines));
    }
    try (var rig = new StreamRig(directory)) {
      assertEquals(
          block.signatures(), signaturesFromSubscribe(rig.subscribe(all().setFromSlot(10))));
    }
  }

  /// Returns the signatures of the transactions of the finalized block in slot 10. Also checks that
  /// a client gets the same transactions in two ways: by keeping those with the finalized bank ID,
  /// and by discarding everything before the last `SLOT_DEAD`.
  private static List<String> signaturesFromSubscribe(StreamRig.Call<SubscribeUpdate> call)
      throws Exception {
    var updates = call.until(status(10, SLOT_FINALIZED));
    var finalizedTransactions =
        updates.stream()
            .filter(
                each ->
                    each.getTransaction().getBankId() == updates.getLast().getSlot().getBankId())
            .toList();
    assertEquals(
        finalizedTransactions.reversed(),
        updates.reversed().stream()
            .takeWhile(status(10, SLOT_DEAD).negate())
            .filter(SubscribeUpdate::hasTransaction)
            .toList());
    assertEquals("10/0 10/1 10/2", trace(finalizedTransactions));
    return finalizedTransactions.stream()
        .map(
            each ->
                Base58.encode(each.getTransaction().getTransaction().getSignature().toByteArray()))
        .toList();
  }

  private static List<String> signaturesFromDeshred(StreamRig.Call<SubscribeUpdateDeshred> call)
      throws Exception {
    var signatureByFirstShred = new TreeMap<Integer, String>();
    for (var update : call.until(each -> each.getSlot().getStatus() == SLOT_FINALIZED)) {
      var info = update.getDeshredTransaction().getTransaction();
      if (update.hasDeshredTransaction()) {
        signatureByFirstShred.put(
            info.getCompletedDataSetStartingShredIndex(),
            Base58.encode(info.getSignature().toByteArray()));
      } else if (update.hasDeshredUpdateParent()) {
        signatureByFirstShred
            .headMap(update.getDeshredUpdateParent().getUpdateParentFecSetIndex())
            .clear();
      } else if (update.getSlot().hasDeadError()
          && !update.getSlot().getDeadError().contains("another parent")) {
        signatureByFirstShred.clear();
      }
    }
    return List.copyOf(signatureByFirstShred.values());
  }

  private static List<String> signaturesFromSse(Stream<String> lines) throws Exception {
    var signatureByFirstShred = new TreeMap<Integer, String>();
    for (String line :
        lines
            .filter(each -> each.startsWith("data: "))
            .takeWhile(each -> !each.contains("\"final\""))
            .toList()) {
      JsonNode data = new ObjectMapper().readTree(line.substring("data: ".length()));
      for (JsonNode transaction : data.path("transactions")) {
        assertEquals(
            TestBlock.PAYER.publicKey().toString(), transaction.at("/accounts/0").asText());
        signatureByFirstShred.put(
            data.path("first_shred").asInt(), transaction.path("signature").asText());
      }
      // An event that is neither a batch nor a slot status retracts batches.
      if (!data.has("transactions") && !data.has("status")) {
        signatureByFirstShred.headMap(data.path("before_shred").asInt(Integer.MAX_VALUE)).clear();
      }
    }
    return List.copyOf(signatureByFirstShred.values());
  }

  @Test
  void updateParentAndFooterAreSentOnRequest() throws Exception {
    try (var rig = new StreamRig(directory)) {
      var call =
          rig.subscribe(
              all()
                  .putEntry(
                      "e",
                      SubscribeRequestFilterEntry.newBuilder().setIncludeUpdateParent(true).build())
                  .putBlockFooter("plain", SubscribeRequestFilterBlockFooter.getDefaultInstance())
                  .putBlockFooter(
                      "full",
                      SubscribeRequestFilterBlockFooter.newBuilder()
                          .setIncludeCertificates(true)
                          .build()));
      rig.receiveAndFinalize(TestBlock.of(10, 8, TestBlock.transfers(1), TestBlock.transfers(2)));
      long bankId = call.until(SubscribeUpdate::hasEntry).getLast().getEntry().getBankId();
      var update =
          call.until(SubscribeUpdate::hasEntryUpdateParent).getLast().getEntryUpdateParent();
      assertEquals(List.of(bankId, 8L), List.of(update.getClearedBankId(), update.getParentSlot()));
      assertFalse(
          call.until(SubscribeUpdate::hasBlockFooter)
              .getLast()
              .getBlockFooter()
              .hasBlockFinalCert());
      var footer = call.until(SubscribeUpdate::hasBlockFooter).getLast().getBlockFooter();
      assertEquals(footer.getDescriptorForType().getFields().size(), footer.getAllFields().size());
      assertEquals(0, footer.getBlockFinalCert().getFinalAggregate().getBlockId().size());
      assertEquals(32, footer.getBlockFinalCert().getNotarAggregate().getBlockId().size());
      assertEquals(
          8, call.until(SubscribeUpdate::hasBlockMeta).getLast().getBlockMeta().getParentSlot());
    }
  }

  @Test
  void transactionsWaitForLookupTablesAndTheTablesSurviveARestart() throws Exception {
    var table = new AddressTable(TestBlock.key(100), List.of(TestBlock.key(101)));
    var request =
        all()
            .putTransactions(
                "t",
                SubscribeRequestFilterTransactions.newBuilder()
                    .addAccountInclude(TestBlock.key(101).toString())
                    .addAccountInclude(TestBlock.key(5).toString())
                    .build());
    var rpcResponse = new CompletableFuture<List<AddressTable>>();
    try (var rig =
        new StreamRig(
            directory,
            StreamRig.grpcConfig(StreamRig.ANY_PORT),
            Optional.empty(),
            TestResolvers.fetchingFrom((_, _, _) -> new ClusterRpc.Tables(10, rpcResponse.join())),
            Optional.empty())) {
      var unfiltered = rig.subscribe(all());
      var excluding =
          rig.subscribe(
              all()
                  .putTransactions(
                      "t",
                      SubscribeRequestFilterTransactions.newBuilder()
                          .addAccountExclude(TestBlock.key(101).toString())
                          .build()));
      var processed = rig.subscribe(request);
      var confirmed = rig.subscribe(request.setCommitment(CommitmentLevel.CONFIRMED));
      rig.receiveAndFinalize(
          TestBlock.of(
              10,
              9,
              List.of(),
              List.of(List.of(TestBlock.transferVia(table)), TestBlock.transfers(5).getFirst())));
      assertEquals("10/0 10/1 F10", trace(unfiltered.until(status(10, SLOT_FINALIZED))));
      rpcResponse.complete(List.of(table));
      assertEquals("10/1 10/0", trace(processed.until(SubscribeUpdate::hasBlockMeta)));
      assertEquals("10/0 10/1", trace(confirmed.until(SubscribeUpdate::hasBlockMeta)));
      assertEquals("10/1 F10", trace(excluding.until(status(10, SLOT_FINALIZED))));
      assertEquals(0, rig.metric("unresolved_transactions"));
    }
    try (var rig = new StreamRig(directory)) {
      assertEquals(
          "10/0 10/1",
          trace(rig.subscribe(request.setFromSlot(10)).until(SubscribeUpdate::hasBlockMeta)));
    }
  }

  @Test
  void aTableIsMissingOnlyIfTheRpcNodeHasReachedTheSlot() throws Exception {
    List<Long> requestedMinSlots = new CopyOnWriteArrayList<>();
    var tables =
        TestResolvers.fetchingFrom(
            (_, minSlot, _) -> {
              requestedMinSlots.add(minSlot);
              return new ClusterRpc.Tables(Math.max(9, minSlot), List.of());
            });
    try (var rig =
        new StreamRig(
            directory,
            new GrpcConfig(StreamRig.ANY_PORT, Optional.empty(), 1 << 20, true, true, false),
            Optional.empty(),
            tables,
            Optional.empty())) {
      var call = rig.subscribe(all());
      rig.receiveAndFinalize(
          TestBlock.of(
              10,
              9,
              List.of(),
              List.of(
                  List.of(
                      TestBlock.transferVia(
                          new AddressTable(TestBlock.key(1), List.of(TestBlock.key(2))))))));
      assertEquals("10/0 F10", trace(call.until(status(10, SLOT_FINALIZED))));
      assertEquals(1, rig.metric("unresolved_transactions"));
      assertEquals(10L, requestedMinSlots.getLast());
    }
  }
}
