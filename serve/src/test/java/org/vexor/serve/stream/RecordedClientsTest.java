package org.vexor.serve.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.vexor.proto.SlotStatus.SLOT_COMPLETED;
import static org.vexor.proto.SlotStatus.SLOT_CREATED_BANK;
import static org.vexor.proto.SlotStatus.SLOT_DEAD;
import static org.vexor.proto.SlotStatus.SLOT_PROCESSED;
import static org.vexor.serve.stream.StreamRig.all;
import static org.vexor.serve.stream.StreamRig.await;
import static org.vexor.serve.stream.StreamRig.status;
import static org.vexor.serve.stream.StreamRig.trace;

import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.vexor.proto.GeyserGrpc;
import org.vexor.proto.SubscribeRequestFilterBlocksMeta;
import org.vexor.proto.SubscribeRequestFilterEntry;
import org.vexor.proto.SubscribeRequestFilterSlots;
import org.vexor.proto.SubscribeRequestFilterTransactions;
import org.vexor.proto.SubscribeRequestPing;
import org.vexor.proto.SubscribeUpdate;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.solana.transaction.AddressTable;
import org.vexor.turbine.store.ChainEntry;

/// Replays the recorded requests of the published Yellowstone clients, and checks that nothing is
/// reported in a form that they hide. [PublishedClients] runs the clients themselves.
final class RecordedClientsTest {
  private static final String TYPESCRIPT = "typescript,reconnect,processed,transactions";

  @TempDir private Path directory;
  private final Map<String, ManagedChannel> channelByUserAgent = new HashMap<>();
  private StreamRig rig;

  @BeforeEach
  void start() throws IOException {
    rig = new StreamRig(directory);
  }

  @AfterEach
  void stop() {
    channelByUserAgent.values().forEach(ManagedChannel::shutdownNow);
    rig.close();
  }

  @ParameterizedTest
  @EnumSource(ChainEntry.Reason.class)
  void everyApplicationLearnsOfAGap(ChainEntry.Reason reason) throws Exception {
    Map<String, StreamRig.Call<SubscribeUpdate>> calls = replay(".*");
    assertEquals(ClientApplications.NAMES, List.copyOf(calls.keySet()));
    finalizeBlocks(10, 14);
    var gap = new ChainEntry.Gap(15, 17, reason);
    rig.finalized(gap);
    for (var entry : calls.entrySet()) {
      String name = entry.getKey();
      StreamRig.Call<SubscribeUpdate> call = entry.getValue();
      if (name.matches(".*processed.*slots")) {
        assertTrue(call.until(status(17, SLOT_DEAD)).getLast().getFiltersList().contains("s"));
      } else if (name.matches("typescript.*finalized.*meta.*|.*reconnect.*")
          && !name.equals(TYPESCRIPT + ",meta")) {
        call.assertEnds(Status.Code.FAILED_PRECONDITION, gap.describe());
      } else {
        call.assertEnds(
            name.contains("finalized") ? Status.Code.OUT_OF_RANGE : Status.Code.UNAVAILABLE,
            gap.describe());
      }
    }
  }

  @Test
  void aGapKeepsItsCodeOnlyIfTheTypeScriptClientWouldResumeBeforeIt() throws Exception {
    var pastTheGap = replayOne(TYPESCRIPT + ",meta");
    for (long slot = 10; slot <= 14; slot++) {
      rig.receive(TestBlock.of(slot, slot - 1).shreds());
    }
    pastTheGap.until(each -> each.getBlockMeta().getSlot() == 14);
    rig.finalized(new ChainEntry.Gap(11, 11, ChainEntry.Reason.UNAVAILABLE));
    pastTheGap.assertEnds(Status.Code.FAILED_PRECONDITION, "gap in slots 11 to 11");
  }

  @Test
  void aResumedCallIsRecognizedWithAnyVersionOfTonic() throws Exception {
    finalizeBlocks(10, 11);
    rig.finalized(new ChainEntry.Gap(12, 13, ChainEntry.Reason.UNAVAILABLE));
    var request = new RecordedRequest("", "tonic/0.15.0", all().setFromSlot(10).build());
    var headers = new Metadata();
    send(request, headers).assertEnds(Status.Code.OUT_OF_RANGE, "from_slot 14");
    headers.put(Metadata.Key.of("x-min-context-slot", Metadata.ASCII_STRING_MARSHALLER), "10");
    send(request, headers).assertEnds(Status.Code.FAILED_PRECONDITION, "from_slot 14");
  }

  @Test
  void aGapThatWouldBeDroppedAsADuplicateEndsTheCall() throws Exception {
    var call = replayOne(TYPESCRIPT + ",slots");
    rig.receive(TestBlock.aborted(10, 9));
    rig.finalized(new ChainEntry.Gap(10, 10, ChainEntry.Reason.UNAVAILABLE));
    call.assertEnds(Status.Code.FAILED_PRECONDITION, "gap in slots 10 to 10");
  }

  @Test
  void aGapNamesEveryFilterSinceAnUnknownLibraryMayHideSome() throws Exception {
    var call =
        rig.subscribe(
            all()
                .clearSlots()
                .putSlots("resume", SubscribeRequestFilterSlots.getDefaultInstance())
                .putBlocksMeta("resume", SubscribeRequestFilterBlocksMeta.getDefaultInstance()));
    rig.finalized(new ChainEntry.Gap(10, 11, ChainEntry.Reason.UNAVAILABLE));
    assertTrue(
        call.until(status(11, SLOT_DEAD))
            .getLast()
            .getFiltersList()
            .containsAll(all().getTransactionsMap().keySet()));
  }

  @Test
  void heliusLibrariesAreToldOfAGapAndContinue() throws Exception {
    finalizeBlocks(10, 11);
    rig.finalized(new ChainEntry.Gap(12, 13, ChainEntry.Reason.UNAVAILABLE));
    finalizeBlocks(14, 15);
    var request =
        all()
            .clearSlots()
            .putSlots("__internal_slot_tracker_1", SubscribeRequestFilterSlots.getDefaultInstance())
            .setFromSlot(10);
    var call = send(new RecordedRequest("", "tonic/0.12.3", request.build()), heliusHeaders());
    assertTrue(
        call.until(status(13, SLOT_DEAD))
            .getLast()
            .getFiltersList()
            .containsAll(request.getTransactionsMap().keySet()));
    call.until(each -> each.getBlockMeta().getSlot() == 15);
  }

  @Test
  void heliusLibrariesDoNotGetFarAheadOfATransactionThatAwaitsItsTable() throws Exception {
    var table = new AddressTable(TestBlock.key(1), List.of(TestBlock.key(0)));
    var response = new CompletableFuture<List<AddressTable>>();
    var tables =
        TestResolvers.fetchingFrom((_, _, _) -> new ClusterRpc.Tables(99, response.join()));
    rig.close();
    rig =
        new StreamRig(
            directory,
            StreamRig.grpcConfig(StreamRig.ANY_PORT),
            Optional.empty(),
            tables,
            Optional.empty());
    var filter =
        SubscribeRequestFilterTransactions.newBuilder()
            .addAccountInclude(TestBlock.key(0).toString());
    var request =
        all()
            .putTransactions("t", filter.build())
            .setPing(SubscribeRequestPing.getDefaultInstance());
    var call = send(new RecordedRequest("", "tonic/0.12.3", request.build()), heliusHeaders());
    call.until(SubscribeUpdate::hasPong);
    var unfiltered = rig.subscribe(all());
    rig.receive(
        TestBlock.of(10, 9, List.of(), List.of(List.of(TestBlock.transferVia(table)))).shreds());
    for (long slot = 11; slot < 50; slot++) {
      rig.receive(TestBlock.aborted(slot, 10));
      unfiltered.until(status(slot, SLOT_DEAD));
    }
    response.complete(List.of(table));
    long resumeSlot =
        call.until(SubscribeUpdate::hasTransaction).stream()
            .mapToLong(each -> each.getSlot().getSlot() - 31)
            .max()
            .orElseThrow();
    assertTrue(resumeSlot <= 10, "the library would resume at " + resumeSlot);
    call.until(status(49, SLOT_DEAD));
  }

  private static Metadata heliusHeaders() {
    var headers = new Metadata();
    headers.put(
        Metadata.Key.of("x-sdk-name", Metadata.ASCII_STRING_MARSHALLER), "laserstream-javascript");
    return headers;
  }

  @Test
  void aShutdownIsRetriedOnlyIfTheClientWouldSkipNothing() throws Exception {
    var rust = replayOne("rust,reconnect,processed,transactions");
    var typescript = replayOne(TYPESCRIPT);
    var pastAHole = replayOne(TYPESCRIPT + ",meta");
    finalizeBlocks(10, 14);
    rig.receive(TestBlock.of(20, 19).shreds());
    rust.until(each -> each.getTransaction().getSlot() == 20);
    var withoutFinality = replayOne("rust,reconnect,processed,transactions");
    for (long slot = 21; slot <= 25; slot++) {
      rig.receive(TestBlock.of(slot, slot - 1).shreds());
    }
    withoutFinality.until(status(25, SLOT_PROCESSED));
    var afterOneBlock = replayOne(TYPESCRIPT);
    rig.receive(TestBlock.of(26, 25).shreds());
    afterOneBlock.until(SubscribeUpdate::hasBlockMeta);
    var withoutPosition = replayOne(TYPESCRIPT);
    var plainRust = replayOne("rust,processed,transactions,meta");
    rig.close();
    rig = new StreamRig(directory);
    rust.assertEnds(Status.Code.UNAVAILABLE, "shutting down");
    typescript.assertEnds(Status.Code.UNAVAILABLE, "shutting down");
    afterOneBlock.assertEnds(Status.Code.UNAVAILABLE, "shutting down");
    plainRust.assertEnds(Status.Code.UNAVAILABLE, "shutting down");
    pastAHole.assertEnds(Status.Code.UNAVAILABLE, "shutting down");
    withoutFinality.assertEnds(Status.Code.FAILED_PRECONDITION, "shutting down");
    withoutPosition.assertEnds(Status.Code.FAILED_PRECONDITION, "shutting down");
  }

  @Test
  void theTypeScriptClientGetsItsBlockMetasInChainOrder() throws Exception {
    var call = replayOne(TYPESCRIPT);
    for (long slot : List.of(10L, 12L, 13L, 11L)) {
      rig.receive(TestBlock.of(slot, slot - 1).shreds());
    }
    assertEquals(
        List.of(10L, 11L, 12L, 13L),
        call.until(each -> each.getBlockMeta().getSlot() == 13).stream()
            .filter(SubscribeUpdate::hasBlockMeta)
            .map(each -> each.getBlockMeta().getSlot())
            .toList());
  }

  @Test
  void everyClientGetsTheEndOfABlockAfterThatOfItsParentOrItsGap() throws Exception {
    var call = rig.subscribe(all().clearTransactions());
    for (long slot : List.of(10L, 12L, 11L, 15L)) {
      rig.receive(TestBlock.of(slot, slot - 1).shreds());
    }
    List<SubscribeUpdate> updates = call.until(status(15, SLOT_COMPLETED));
    rig.finalized(new ChainEntry.Gap(13, 14, ChainEntry.Reason.UNAVAILABLE));
    updates.addAll(call.until(status(15, SLOT_PROCESSED)));
    assertEquals(
        "M10 P10 M11 P11 M12 P12 D14 M15 P15",
        updates.stream()
            .map(
                each ->
                    each.hasBlockMeta()
                        ? "M" + each.getBlockMeta().getSlot()
                        : each.getSlot().getStatus().name().charAt(5)
                            + ""
                            + each.getSlot().getSlot())
            .filter(each -> !each.startsWith("C"))
            .collect(Collectors.joining(" ")));
  }

  @Test
  void aParentChangeIsSentInTheFormThatEachClientNeeds() throws Exception {
    var typescript = replayOne(TYPESCRIPT);
    var plain = rig.subscribe(all());
    var entries = SubscribeRequestFilterEntry.newBuilder().setIncludeUpdateParent(true);
    var withNotice = rig.subscribe(all().putEntry("e", entries.build()));
    var deshred = rig.deshred();
    rig.receive(TestBlock.of(10, 8, TestBlock.transfers(1), TestBlock.transfers(2)).shreds());

    var updates = typescript.until(status(10, SLOT_CREATED_BANK));
    assertEquals("10/0 D10", trace(updates));
    assertEquals(List.of(), updates.getLast().getFiltersList());
    assertEquals("10/0 D10 10/0", trace(plain.until(status(10, SLOT_PROCESSED))));
    assertEquals("10/0", trace(withNotice.until(SubscribeUpdate::hasEntryUpdateParent)));
    assertEquals("10/0", trace(withNotice.until(status(10, SLOT_PROCESSED))));
    deshred.until(each -> each.hasDeshredUpdateParent());
    assertFalse(deshred.until(each -> each.hasSlot()).getLast().getSlot().hasDeadError());
  }

  private void finalizeBlocks(long firstSlot, long lastSlot) {
    for (long slot = firstSlot; slot <= lastSlot; slot++) {
      rig.receiveAndFinalize(TestBlock.of(slot, slot - 1));
    }
  }

  private StreamRig.Call<SubscribeUpdate> replayOne(String name) throws IOException {
    return replay(name).values().iterator().next();
  }

  /// Sends the recorded requests whose names match, and returns their calls by name.
  private Map<String, StreamRig.Call<SubscribeUpdate>> replay(String regex) throws IOException {
    Map<String, StreamRig.Call<SubscribeUpdate>> calls = new LinkedHashMap<>();
    long subscribersBefore = rig.metric("subscribers");
    for (RecordedRequest recorded : RecordedRequest.readAll()) {
      if (recorded.name().matches(regex)) {
        calls.put(recorded.name(), send(recorded, new Metadata()));
      }
    }
    await(() -> rig.metric("subscribers") == subscribersBefore + calls.size());
    return calls;
  }

  private StreamRig.Call<SubscribeUpdate> send(RecordedRequest recorded, Metadata headers) {
    var call =
        new StreamRig.Call<SubscribeUpdate>(new LinkedBlockingQueue<>(), new CompletableFuture<>());
    ManagedChannel channel =
        channelByUserAgent.computeIfAbsent(
            recorded.userAgent(),
            userAgent ->
                NettyChannelBuilder.forAddress(rig.address())
                    .usePlaintext()
                    .userAgent(userAgent)
                    .build());
    GeyserGrpc.newStub(channel)
        .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
        .subscribe(
            new StreamObserver<>() {
              @Override
              public void onNext(SubscribeUpdate update) {
                call.updates().add(update);
              }

              @Override
              public void onError(Throwable error) {
                call.finalStatus().complete(Status.fromThrowable(error));
              }

              @Override
              public void onCompleted() {
                call.finalStatus().complete(Status.OK);
              }
            })
        .onNext(recorded.request());
    return call;
  }
}
