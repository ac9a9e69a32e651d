package org.vexor.serve.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.vexor.serve.stream.StreamRig.all;
import static org.vexor.serve.stream.StreamRig.await;
import static org.vexor.serve.stream.StreamRig.status;
import static org.vexor.serve.stream.StreamRig.trace;

import io.grpc.Status;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.proto.GeyserGrpc;
import org.vexor.proto.SlotStatus;
import org.vexor.proto.SubscribeRequest;
import org.vexor.proto.SubscribeRequestFilterTransactions;
import org.vexor.proto.SubscribeRequestPing;
import org.vexor.proto.SubscribeUpdate;
import org.vexor.serve.stream.grpc.GrpcClient;
import org.vexor.turbine.store.ChainEntry;

/// Tests the streams with slow subscribers, a stalled stream thread and compression, over real
/// connections.
final class OverloadTest {
  private static final ChainEntry.Gap GAP =
      new ChainEntry.Gap(11, 14, ChainEntry.Reason.UNAVAILABLE);

  @TempDir private Path directory;

  private StreamRig startRig(boolean usesLedger) throws IOException {
    return new StreamRig(
        directory,
        StreamRig.config(
            StreamRig.grpcConfig(StreamRig.ANY_PORT),
            Optional.empty(),
            Optional.empty(),
            256 << 10),
        usesLedger);
  }

  /// Returns a request with `filterCount` transaction filters that have long names and all match.
  /// Each update lists the names of the matching filters, so with 32 filters it takes 4 KB, and a
  /// few blocks exceed every buffer.
  private static SubscribeRequest.Builder requestWithLargeUpdates(int filterCount) {
    var request = SubscribeRequest.newBuilder();
    for (int i = 0; i < filterCount; i++) {
      request.putTransactions(
          "x".repeat(120) + i,
          SubscribeRequestFilterTransactions.newBuilder()
              .addAccountInclude(TestBlock.PAYER.publicKey().toString())
              .build());
    }
    return request;
  }

  /// Starts a call that blocks at its first update until `resume` completes, and returns a future
  /// for its final status.
  ///
  /// @param transactionCount counts the transactions that the call receives
  private static CompletableFuture<Status> startStalledCall(
      StreamRig rig,
      SubscribeRequest.Builder request,
      CompletableFuture<?> resume,
      AtomicInteger transactionCount) {
    long subscribersBefore = rig.metric("subscribers");
    var finalStatus =
        rig.client.subscribe(
            GeyserGrpc.getSubscribeMethod(),
            request.build(),
            update -> {
              resume.join();
              transactionCount.addAndGet(update.hasTransaction() ? 1 : 0);
            });
    await(() -> rig.metric("subscribers") > subscribersBefore);
    return finalStatus;
  }

  /// The commitment values 0 and 2 are `PROCESSED` and `FINALIZED`.
  @ParameterizedTest
  @ValueSource(ints = {0, 2})
  void aStalledClientCatchesUpFromTheLedger(int commitment) throws Exception {
    var resume = new CompletableFuture<Void>();
    var transactionCount = new AtomicInteger();
    try (var rig = startRig(true)) {
      var finalStatus =
          startStalledCall(
              rig,
              requestWithLargeUpdates(32).setCommitmentValue(commitment),
              resume,
              transactionCount);
      for (int slot = 2; slot <= 10; slot++) {
        rig.receiveAndFinalize(TestBlock.large(slot, 5, 100));
      }
      // The gap ends the call once the client has received all the blocks.
      rig.finalized(GAP);
      await(() -> rig.metric("lag_slots") > 0);
      resume.complete(null);
      assertTrue(String.valueOf(finalStatus.join().getDescription()).contains(GAP.describe()));
      assertEquals(4_500, transactionCount.get());
      assertEquals(0, rig.metric("slow_disconnects"));
    }
  }

  @Test
  void withoutALedgerAStalledClientIsDisconnectedAndLaterReset() throws Exception {
    var resume = new CompletableFuture<Void>();
    try (var rig = startRig(false)) {
      var finalStatus =
          startStalledCall(rig, requestWithLargeUpdates(32), resume, new AtomicInteger());
      for (int slot = 2; slot <= 10; slot++) {
        rig.receiveAndFinalize(TestBlock.large(slot, 5, 100));
      }
      await(() -> rig.metric("disconnects_lagged") == 1);
      // The stream thread counts the disconnect before it releases the permit, in the same task.
      CompletableFuture.runAsync(() -> {}, rig.streams::execute).join();
      assertEquals(
          0,
          rig.metric("filter_accounts"),
          "the filter accounts are released although the client has not resumed reading");
      // Simulate more than the 30 seconds after which the server resets the stream of an ended
      // call.
      for (int i = 0; i <= 30; i++) {
        rig.streams.execute(rig.streams.outputs::everySecond);
      }
      await(() -> rig.metric("subscribers") == 0);
      resume.complete(null);
      // The client receives RESOURCE_EXHAUSTED only if the server sent that status before it reset
      // the stream.
      assertTrue(
          Set.of(Status.Code.RESOURCE_EXHAUSTED, Status.Code.CANCELLED)
              .contains(finalStatus.join().getCode()));
    }
  }

  @Test
  void theCallWithTheLongestQueueEndsWhenTheMemoryBudgetIsExceeded() throws Exception {
    var resume = new CompletableFuture<Void>();
    try (var rig = startRig(true);
        var secondClient = new GrpcClient(rig.address())) {
      var finalStatus =
          startStalledCall(rig, requestWithLargeUpdates(250), resume, new AtomicInteger());
      var smallCall = rig.call(secondClient, GeyserGrpc.getSubscribeMethod(), all().build());
      rig.receiveAndFinalize(TestBlock.large(10, 1, 7_000));
      var updates = smallCall.until(status(10, SlotStatus.SLOT_FINALIZED));
      assertEquals(7_000, updates.stream().filter(SubscribeUpdate::hasTransaction).count());
      assertEquals(1, rig.metric("disconnects_memory"));
      resume.complete(null);
      assertEquals(Status.Code.RESOURCE_EXHAUSTED, finalStatus.join().getCode());
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void droppedShredsAreReadFromTheLedgerOrEndTheCall(boolean usesLedger) throws Exception {
    var resume = new CompletableFuture<Void>();
    try (var rig = startRig(usesLedger)) {
      var call = rig.subscribe(all().clearSlots());
      rig.ignoresCongestion = true;
      // Block the stream thread, so that its input queue overflows and shreds are dropped.
      rig.streams.execute(resume::join);
      List<SubscribeUpdate> updates = new ArrayList<>();
      List<String> expected = new ArrayList<>();
      int slot = 10;
      for (; rig.metric("dropped") < 300; slot++) {
        rig.receive(TestBlock.of(slot, slot - 1).shreds());
        expected.add(slot + "/0 " + slot + "/1");
      }
      resume.complete(null);
      long lastSlot = slot - 1L;
      if (usesLedger) {
        updates.addAll(call.until(update -> update.getBlockMeta().getSlot() == lastSlot));
        assertEquals(String.join(" ", expected), trace(updates));
        assertEquals(0, rig.metric("gaps"));
      } else {
        call.assertEnds(Status.Code.UNAVAILABLE, "could not keep up");
        assertTrue(String.join(" ", expected).startsWith(trace(call.updates())));
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 32})
  void compressedCallsReceiveEverything(int filterCount) throws Exception {
    try (var rig = startRig(true)) {
      var call =
          GeyserGrpc.newBlockingV2Stub(rig.client.channel()).withCompression("gzip").subscribe();

      call.write(
          requestWithLargeUpdates(filterCount)
              .setPing(SubscribeRequestPing.getDefaultInstance())
              .build());
      assertTrue(call.read().hasPong());
      rig.receiveAndFinalize(TestBlock.large(10, 3, 100));
      for (int index = 0; index < 300; ) {
        SubscribeUpdate update = call.read();
        if (!update.hasPing()) {
          assertEquals(filterCount, update.getFiltersCount());
          assertEquals(index++, update.getTransaction().getTransaction().getIndex());
        }
      }
    }
  }
}
