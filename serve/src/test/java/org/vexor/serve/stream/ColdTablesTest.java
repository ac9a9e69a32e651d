package org.vexor.serve.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.vexor.proto.SlotStatus.SLOT_FINALIZED;
import static org.vexor.proto.SlotStatus.SLOT_PROCESSED;
import static org.vexor.serve.stream.StreamRig.all;
import static org.vexor.serve.stream.StreamRig.status;
import static org.vexor.serve.stream.TestBlock.key;

import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.proto.SubscribeRequestFilterTransactions;
import org.vexor.proto.SubscribeUpdate;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.solana.transaction.AddressTable;

/// Tests account filters while another thread stores the lookup tables that they depend on.
final class ColdTablesTest {
  private static final int USES_PER_TABLE = 100;

  @Test
  void aTableThatArrivesDuringABatchLosesNoTransaction(@TempDir Path directory) throws Exception {
    var tables =
        TestResolvers.fetchingFrom(
            (keys, _, _) ->
                new ClusterRpc.Tables(
                    Long.MAX_VALUE,
                    keys.stream().map(each -> new AddressTable(each, List.of(key(0)))).toList()));
    var filter =
        SubscribeRequestFilterTransactions.newBuilder().addAccountInclude(key(0).toString());
    var fetcher =
        Thread.ofPlatform()
            .start(
                () -> {
                  while (!Thread.interrupted()) {
                    tables.fetch();
                    LockSupport.parkNanos(1);
                  }
                });
    try (var rig =
        new StreamRig(
            directory,
            StreamRig.grpcConfig(StreamRig.ANY_PORT),
            Optional.empty(),
            tables,
            Optional.empty())) {
      var call = rig.subscribe(all().putTransactions("t", filter.build()));
      var batches =
          LongStream.rangeClosed(1, 60)
              .mapToObj(i -> TestBlock.transferVia(new AddressTable(key(i), List.of(key(0)))))
              .map(transfer -> Collections.nCopies(USES_PER_TABLE, transfer))
              .toList();
      rig.receive(TestBlock.of(10, 9, List.of(), batches).shreds());
      assertEquals(
          (long) batches.size() * USES_PER_TABLE,
          call.until(status(10, SLOT_PROCESSED)).stream()
              .filter(SubscribeUpdate::hasTransaction)
              .count());
    } finally {
      fetcher.interrupt();
    }
  }

  @Test
  void aFinalizedBlockThatWaitsForATableEndsBeforeItsChild(@TempDir Path directory)
      throws Exception {
    var table = new AddressTable(key(1), List.of(key(0)));
    var response = new CompletableFuture<List<AddressTable>>();
    var filter =
        SubscribeRequestFilterTransactions.newBuilder().addAccountInclude(key(0).toString());
    try (var rig =
        new StreamRig(
            directory,
            StreamRig.grpcConfig(StreamRig.ANY_PORT),
            Optional.empty(),
            TestResolvers.fetchingFrom((_, _, _) -> new ClusterRpc.Tables(11, response.join())),
            Optional.empty())) {
      var unfiltered = rig.subscribe(all());
      var call = rig.subscribe(all().putTransactions("t", filter.build()));
      rig.receive(TestBlock.of(9, 8).shreds());
      call.until(status(9, SLOT_PROCESSED));
      rig.receive(TestBlock.of(11, 10).shreds());
      rig.receiveAndFinalize(
          TestBlock.of(10, 9, List.of(), List.of(List.of(TestBlock.transferVia(table)))));
      unfiltered.until(status(10, SLOT_FINALIZED));
      response.complete(List.of(table));
      assertEquals(
          10, call.until(SubscribeUpdate::hasBlockMeta).getLast().getBlockMeta().getSlot());
    }
  }
}
