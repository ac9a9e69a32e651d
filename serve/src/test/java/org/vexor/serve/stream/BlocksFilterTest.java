package org.vexor.serve.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.vexor.proto.SlotStatus.SLOT_FINALIZED;
import static org.vexor.proto.SlotStatus.SLOT_PROCESSED;
import static org.vexor.serve.stream.StreamRig.all;
import static org.vexor.serve.stream.StreamRig.await;
import static org.vexor.serve.stream.StreamRig.status;
import static org.vexor.serve.stream.TestBlock.key;
import static org.vexor.serve.stream.TestBlock.transfers;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.vexor.proto.CommitmentLevel;
import org.vexor.proto.GeyserGrpc;
import org.vexor.proto.SubscribeRequest;
import org.vexor.proto.SubscribeRequestFilterBlocks;
import org.vexor.proto.SubscribeRequestFilterEntry;
import org.vexor.proto.SubscribeRequestFilterTransactions;
import org.vexor.proto.SubscribeUpdate;
import org.vexor.proto.SubscribeUpdateBlock;
import org.vexor.proto.SubscribeUpdateTransactionInfo;
import org.vexor.runtime.table.LookupTableResolver;
import org.vexor.serve.stream.access.StreamLimits;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.solana.transaction.AddressTable;

/// Tests Yellowstone's `blocks` filter.
final class BlocksFilterTest {
  @TempDir private Path directory;

  private static SubscribeRequestFilterBlocks.Builder filter() {
    return SubscribeRequestFilterBlocks.newBuilder();
  }

  private static SubscribeRequest.Builder blocks(SubscribeRequestFilterBlocks.Builder filter) {
    return all().clearTransactions().putBlocks("b", filter.build());
  }

  private static List<Long> indexes(SubscribeUpdateBlock block) {
    return block.getTransactionsList().stream()
        .map(SubscribeUpdateTransactionInfo::getIndex)
        .toList();
  }

  private static SubscribeUpdateBlock nextBlock(StreamRig.Call<SubscribeUpdate> call)
      throws InterruptedException {
    SubscribeUpdate update = call.until(each -> each.hasBlock() || each.hasBlockMeta()).getLast();
    assertTrue(update.hasBlock(), "a block precedes its block meta");
    call.until(SubscribeUpdate::hasBlockMeta);
    return update.getBlock();
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "UNRECOGNIZED")
  void eachFilterGetsWhatItSelectsLiveAndReplayed(CommitmentLevel commitment) throws Exception {
    var request =
        all()
            .setCommitment(commitment)
            .putEntry("e", SubscribeRequestFilterEntry.getDefaultInstance())
            .putBlocks("all", filter().build())
            .putBlocks("some", filter().addAccountInclude(key(2).toString()).build())
            .putBlocks("none", filter().addAccountInclude(key(9).toString()).build())
            .putBlocks(
                "entries", filter().setIncludeTransactions(false).setIncludeEntries(true).build());
    try (var rig = new StreamRig(directory)) {
      var call = rig.subscribe(request);
      rig.receiveAndFinalize(TestBlock.of(10, 9, List.of(), transfers(1, 2, 3)));
      checkBlocks(call.until(status(10, SLOT_FINALIZED)));
    }
    try (var rig = new StreamRig(directory)) {
      checkBlocks(rig.subscribe(request.setFromSlot(10)).until(status(10, SLOT_FINALIZED)));
    }
  }

  /// Compares the blocks with the separate updates of the same call.
  private static void checkBlocks(List<SubscribeUpdate> updates) {
    Map<String, SubscribeUpdateBlock> blocks =
        updates.stream()
            .filter(SubscribeUpdate::hasBlock)
            .collect(Collectors.toMap(each -> each.getFilters(0), SubscribeUpdate::getBlock));
    var meta =
        updates.stream().filter(SubscribeUpdate::hasBlockMeta).toList().getFirst().getBlockMeta();
    var transactions =
        updates.stream()
            .filter(SubscribeUpdate::hasTransaction)
            .map(each -> each.getTransaction().getTransaction())
            .toList();
    var entries =
        updates.stream().filter(SubscribeUpdate::hasEntry).map(SubscribeUpdate::getEntry).toList();
    var empty =
        SubscribeUpdateBlock.newBuilder()
            .setSlot(10)
            .setParentSlot(9)
            .setBankId(meta.getBankId())
            .setBlockhash(meta.getBlockhash())
            .setBlockTime(meta.getBlockTime())
            .setExecutedTransactionCount(3)
            .setEntriesCount12(4)
            .build();
    assertEquals(
        Map.of(
            "all", empty.toBuilder().addAllTransactions(transactions).build(),
            "some", empty.toBuilder().addTransactions(transactions.get(1)).build(),
            "none", empty,
            "entries", empty.toBuilder().addAllEntries13(entries).build()),
        blocks);
  }

  @Test
  void aBlockIsWholeForALateSubscriberAndOmitsWhatWasRetracted() throws Exception {
    try (var rig = new StreamRig(directory)) {
      var early = rig.subscribe(all());
      List<byte[]> shreds = TestBlock.of(10, 9).shreds();
      rig.receive(shreds.subList(0, 64));
      early.until(SubscribeUpdate::hasTransaction);
      var call = rig.subscribe(blocks(filter()));
      rig.receive(shreds.subList(64, shreds.size()));
      rig.receive(TestBlock.aborted(11, 10));
      rig.receive(TestBlock.of(12, 10, transfers(1, 2), transfers(3)).shreds());
      assertEquals(List.of(0L, 1L), indexes(nextBlock(call)));
      SubscribeUpdateBlock reparented = nextBlock(call);
      assertEquals(List.of(12L, 10L), List.of(reparented.getSlot(), reparented.getParentSlot()));
      assertEquals(List.of(0L), indexes(reparented));
      await(() -> rig.metric("queue_memory_bytes") == 0);
    }
  }

  @Test
  void onlyCallsThatNeedALookupTableWaitForIt() throws Exception {
    var table = new AddressTable(key(1), List.of(key(2)));
    var response = new CompletableFuture<List<AddressTable>>();
    var tables =
        TestResolvers.fetchingFrom((_, _, _) -> new ClusterRpc.Tables(11, response.join()));
    try (var rig = rigWithTables(tables)) {
      var filtered = rig.subscribe(blocks(filter().addAccountInclude(key(2).toString())));
      var unfiltered = rig.subscribe(blocks(filter()));
      var batches = List.of(transfers(5).getFirst(), List.of(TestBlock.transferVia(table)));
      rig.receive(TestBlock.of(10, 9, List.of(), batches).shreds());
      rig.receive(TestBlock.of(11, 10).shreds());
      unfiltered.until(status(11, SLOT_PROCESSED));
      response.complete(List.of(table));
      assertEquals(List.of(1L), indexes(nextBlock(filtered)));
      assertEquals(11, nextBlock(filtered).getSlot());
    }
  }

  @Test
  void aBlockLargerThanTheQueueOfACallArrives() throws Exception {
    try (var rig = new StreamRig(directory)) {
      var call = rig.subscribe(blocks(filter()));
      rig.receive(TestBlock.large(10, 35, 200).shreds());
      rig.receive(TestBlock.of(11, 10).shreds());
      SubscribeUpdateBlock block = nextBlock(call);
      assertTrue(block.getSerializedSize() > StreamBuffers.DEFAULT.callBytes());
      assertEquals(7_000, block.getTransactionsCount());
      assertEquals(11, nextBlock(call).getSlot());
      await(() -> rig.metric("queue_memory_bytes") == 0);
    }
  }

  @Test
  void anOldBlockThatIsNoLongerInMemoryArrivesAcrossAFinalization() throws Exception {
    try (var rig = rigWithBuffers(StreamBuffers.DEFAULT.withLogBytes(64 << 10))) {
      var call = rig.subscribe(blocks(filter()));
      List<byte[]> old = TestBlock.of(10, 9).shreds();
      rig.receive(old.subList(0, 64));
      rig.receiveAndFinalize(TestBlock.large(20, 2, 200));
      assertEquals(20, nextBlock(call).getSlot());
      call.until(status(20, SLOT_FINALIZED));
      rig.receive(old.subList(64, old.size()));
      SubscribeUpdateBlock block = nextBlock(call);
      assertEquals(10, block.getSlot());
      assertEquals(List.of(0L, 1L), indexes(block));
    }
  }

  @Test
  void aBlockThatCannotBeBuiltIsAGap() throws Exception {
    try (var rig = rigWithBuffers(StreamBuffers.DEFAULT.withLogBytes(64 << 10))) {
      var withoutBlocks = rig.subscribe(all());
      List<byte[]> old = TestBlock.of(10, 9).shreds();
      rig.receive(old.subList(0, 64));
      rig.receive(TestBlock.large(20, 2, 200).shreds());
      withoutBlocks.until(status(20, SLOT_PROCESSED));
      var call = rig.subscribe(blocks(filter()));
      var withoutSlots = rig.subscribe(blocks(filter()).clearSlots());
      rig.receive(old.subList(64, old.size()));
      String error =
          call.until(each -> each.hasSlot() || each.hasBlockMeta())
              .getLast()
              .getSlot()
              .getDeadError();
      assertTrue(error.startsWith("gap in slots 10 to 10"), error);
      withoutSlots.assertEnds(Status.Code.UNAVAILABLE, error);
      withoutBlocks.until(status(10, SLOT_PROCESSED));
      await(() -> rig.metric("queue_memory_bytes") == 0);
      rig.receive(TestBlock.of(21, 20).shreds());
      assertEquals(21, nextBlock(call).getSlot());
    }
  }

  private StreamRig rigWithBuffers(StreamBuffers buffers) throws IOException {
    var config =
        new StreamConfig(
            Optional.of(StreamRig.grpcConfig(StreamRig.ANY_PORT)),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            StreamLimits.DEFAULT,
            0,
            buffers);
    return new StreamRig(directory, config, true);
  }

  @Test
  void theTablesOfLaterBlocksAreRequestedWhileACallIsPaused() throws Exception {
    var requested = new CompletableFuture<Void>();
    var resume = new CompletableFuture<Void>();
    var tables =
        TestResolvers.fetchingFrom(
            (keys, _, _) -> {
              requested.complete(null);
              resume.join();
              return new ClusterRpc.Tables(
                  20, keys.stream().map(key -> new AddressTable(key, List.of(key(0)))).toList());
            });
    try (var rig = rigWithTables(tables)) {
      var call = rig.subscribe(blocks(filter().addAccountInclude(key(0).toString())));
      for (int slot = 10; slot <= 13; slot++) {
        rig.receive(blockWithTables(slot, slot));
        await(requested::isDone);
      }
      await(() -> rig.metric("Lookup tables", "fetches_pending") >= 3);
      resume.complete(null);
      for (int slot = 10; slot <= 13; slot++) {
        assertEquals(List.of(0L), indexes(nextBlock(call)));
      }
    }
  }

  /// The shreds of a block with one transfer to `key(0)` through each of the numbered tables.
  private static List<byte[]> blockWithTables(long slot, int... tableNumbers) {
    var transfers =
        Arrays.stream(tableNumbers)
            .mapToObj(
                number -> TestBlock.transferVia(new AddressTable(key(number), List.of(key(0)))))
            .toList();
    return TestBlock.of(slot, slot - 1, List.of(), List.of(transfers)).shreds();
  }

  private StreamRig rigWithTables(LookupTableResolver tables) throws IOException {
    return new StreamRig(
        directory,
        StreamRig.grpcConfig(StreamRig.ANY_PORT),
        Optional.empty(),
        tables,
        Optional.empty());
  }

  /// The second block takes 1.5 MB as batches and 2.2 MB as an update. The two do not fit in a
  /// budget of 3 MiB, so it waits until the stalled call has been ended.
  @Test
  void aStalledCallEndsBeforeAReaderWithALongerQueue() throws Exception {
    try (var rig = rigWithBuffers(new StreamBuffers(16 << 20, 256 << 10, 3 << 20))) {
      var channel =
          NettyChannelBuilder.forAddress(rig.address())
              .usePlaintext()
              .flowControlWindow(65_535)
              .build();
      try {
        var stalled = channel.newCall(GeyserGrpc.getSubscribeMethod(), CallOptions.DEFAULT);
        stalled.start(new ClientCall.Listener<>() {}, new Metadata());
        stalled.sendMessage(blocks(filter()).build());
        await(() -> rig.metric("subscribers") == 1);
        rig.receive(TestBlock.large(10, 33, 200).shreds());
        await(() -> rig.metric("queue_memory_bytes") > 7 << 18);
        for (int second = 0; second < 12; second++) {
          rig.streams.execute(rig.streams.outputs::everySecond);
        }
        var reader = rig.subscribe(blocks(filter()));
        rig.receive(TestBlock.large(11, 35, 200).shreds());
        await(
            () -> {
              rig.streams.execute(rig.streams.outputs::everySecond);
              return rig.metric("disconnects_memory") > 0;
            });
        assertEquals(7_000, nextBlock(reader).getTransactionsCount());
        assertEquals(1, rig.metric("disconnects_memory"));
      } finally {
        channel.shutdownNow();
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"PROCESSED, true", "PROCESSED, false", "FINALIZED, true", "FINALIZED, false"})
  void aTransactionThatAFilterCannotDecideIsDelivered(CommitmentLevel commitment, boolean hasRpc)
      throws Exception {
    try (var rig =
        rigWithTables(
            hasRpc
                ? TestResolvers.fetchingFrom((_, _, _) -> new ClusterRpc.Tables(20, List.of()))
                : TestResolvers.offline())) {
      var blocks =
          rig.subscribe(
              blocks(filter().addAccountInclude(key(0).toString())).setCommitment(commitment));
      var byAccount =
          SubscribeRequestFilterTransactions.newBuilder().addAccountInclude(key(0).toString());
      var transactions =
          rig.subscribe(all().putTransactions("t", byAccount.build()).setCommitment(commitment));
      rig.receiveAndFinalize(
          TestBlock.of(
              10,
              9,
              List.of(),
              List.of(List.of(TestBlock.transferVia(new AddressTable(key(1), List.of(key(0))))))));
      assertEquals(List.of(0L), indexes(nextBlock(blocks)));
      assertEquals(
          1,
          transactions.until(SubscribeUpdate::hasBlockMeta).stream()
              .filter(SubscribeUpdate::hasTransaction)
              .count());
    }
  }

  @Test
  void anUnresolvedTransactionCountsOnce() throws Exception {
    var resume = new CompletableFuture<Void>();
    var lateTable = new AddressTable(key(2), List.of(key(0)));
    var tables =
        TestResolvers.fetchingFrom(
            (keys, _, _) -> {
              if (!keys.contains(lateTable.key())) {
                return new ClusterRpc.Tables(20, List.of());
              }
              resume.join();
              return new ClusterRpc.Tables(20, List.of(lateTable));
            });
    try (var rig = rigWithTables(tables)) {
      var call = rig.subscribe(blocks(filter().addAccountInclude(key(0).toString())));
      var unfiltered = rig.subscribe(blocks(filter()));
      rig.receive(blockWithTables(10, 1));
      assertEquals(List.of(0L), indexes(nextBlock(call)));
      assertEquals(1, rig.metric("unresolved_transactions"));
      rig.receive(blockWithTables(11, 1, 2));
      unfiltered.until(status(11, SLOT_PROCESSED));
      resume.complete(null);
      assertEquals(List.of(0L, 1L), indexes(nextBlock(call)));
      assertEquals(2, rig.metric("unresolved_transactions"));
    }
  }
}
