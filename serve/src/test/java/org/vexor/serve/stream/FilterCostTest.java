package org.vexor.serve.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.vexor.proto.SlotStatus.SLOT_PROCESSED;
import static org.vexor.serve.stream.StreamRig.all;
import static org.vexor.serve.stream.StreamRig.status;
import static org.vexor.serve.stream.TestBlock.key;

import io.grpc.Status;
import java.nio.file.Path;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.vexor.proto.GeyserGrpc;
import org.vexor.proto.SubscribeDeshredRequest;
import org.vexor.proto.SubscribeRequest;
import org.vexor.proto.SubscribeRequestFilterBlocks;
import org.vexor.proto.SubscribeRequestFilterDeshredTransactions;
import org.vexor.proto.SubscribeRequestFilterTransactions;
import org.vexor.proto.SubscribeUpdate;
import org.vexor.serve.stream.grpc.GrpcClient;
import org.vexor.solana.transaction.AddressTable;

/// Tests the limit of overlapping filters, and the requests with many filters that it allows.
final class FilterCostTest {
  private static final String PAYER = TestBlock.PAYER.publicKey().toString();

  @TempDir private Path directory;

  private static SubscribeRequestFilterTransactions.Builder wallet(int number) {
    return SubscribeRequestFilterTransactions.newBuilder()
        .addAccountInclude(key(number).toString());
  }

  private static SubscribeRequest.Builder request(
      int count, IntFunction<SubscribeRequestFilterTransactions.Builder> filter) {
    var request = all().clearTransactions();
    IntStream.range(0, count)
        .forEach(i -> request.putTransactions("" + i, filter.apply(i).build()));
    return request;
  }

  private static List<List<Integer>> matchedNames(StreamRig.Call<SubscribeUpdate> call)
      throws InterruptedException {
    return call.until(status(10, SLOT_PROCESSED)).stream()
        .filter(SubscribeUpdate::hasTransaction)
        .map(update -> update.getFiltersList().stream().map(Integer::valueOf).sorted().toList())
        .toList();
  }

  @ParameterizedTest
  @CsvSource({"258, 1, 257", "9000, 1, 8999", "9000, 100, 712"})
  void filtersThatShareProgramsAreRefused(int count, int programs, int overlap) throws Exception {
    try (var rig = new StreamRig(directory)) {
      rig.subscribe(
              request(count, i -> wallet(i).addAccountInclude(key(-1 - i % programs).toString())))
          .assertEnds(Status.Code.INVALID_ARGUMENT, "overlapping filters: " + overlap + " in this");
      assertEquals(1, rig.metric("limit_refusals"));
      assertEquals(0, rig.metric("filter_accounts"));
    }
  }

  @Test
  void deshredFiltersHaveTheSameLimit() throws Exception {
    var filter =
        SubscribeRequestFilterDeshredTransactions.newBuilder().addAccountInclude(PAYER).build();
    var request = SubscribeDeshredRequest.newBuilder();
    IntStream.range(0, 258).forEach(i -> request.putDeshredTransactions("" + i, filter));
    try (var rig = new StreamRig(directory)) {
      rig.call(rig.client, GeyserGrpc.getSubscribeDeshredMethod(), request.build())
          .assertEnds(Status.Code.INVALID_ARGUMENT, "to account_required");
    }
  }

  @Test
  void theBlockFiltersOfAConnectionCountTogether() throws Exception {
    var request = all();
    for (int i = 0; i < 20; i++) {
      request.putBlocks(
          "" + i,
          SubscribeRequestFilterBlocks.newBuilder().addAccountInclude(key(i).toString()).build());
    }
    try (var rig = new StreamRig(directory);
        var otherClient = new GrpcClient(rig.address())) {
      rig.subscribe(request);
      rig.subscribe(request)
          .assertEnds(Status.Code.RESOURCE_EXHAUSTED, "161 in the client's other");
      var other = rig.call(otherClient, GeyserGrpc.getSubscribeMethod(), request.build());
      rig.receive(TestBlock.of(10, 9).shreds());
      assertEquals(
          20,
          other.until(status(10, SLOT_PROCESSED)).stream()
              .filter(SubscribeUpdate::hasBlock)
              .count());
    }
  }

  @Test
  void theRecommendedFormWorksWithThousandsOfFilters() throws Exception {
    try (var rig = new StreamRig(directory)) {
      var call = rig.subscribe(request(9_998, i -> wallet(i).addAccountRequired(PAYER)));
      rig.receive(TestBlock.of(10, 9).shreds());
      assertEquals(List.of(List.of(20), List.of(21)), matchedNames(call));
      assertEquals(0, rig.metric("low_priority_subscribers"));
    }
  }

  @Test
  void filtersWithDifferentExclusionsOverlap() throws Exception {
    try (var rig = new StreamRig(directory)) {
      rig.subscribe(request(258, i -> wallet(i).addAccountExclude(key(-1 - i).toString())))
          .assertEnds(Status.Code.INVALID_ARGUMENT, "account_exclude lists differ");
    }
  }

  /// Filter 0 takes only votes, and a known account rules out filters 1 to 99.
  @Test
  void aTransactionWithAnUnknownTableNamesEachPossibleFilterOnce() throws Exception {
    var transfer = TestBlock.transferVia(new AddressTable(key(-1), List.of(key(5_000))));
    try (var rig = new StreamRig(directory)) {
      var call =
          rig.subscribe(
              request(
                  9_998,
                  i ->
                      switch (i) {
                        case 0 -> wallet(i).setVote(true);
                        case 100, 101 -> wallet(i).addAccountExclude(key(-2).toString());
                        case 9_000 -> wallet(i).addAccountInclude(PAYER);
                        default -> i < 100 ? wallet(i).addAccountExclude(PAYER) : wallet(i);
                      }));
      rig.receive(
          TestBlock.of(
                  10,
                  9,
                  List.of(),
                  List.of(List.of(transfer), TestBlock.transfers(9_000).getFirst()))
              .shreds());
      assertEquals(
          List.of(IntStream.range(100, 9_998).boxed().toList(), List.of(9_000)),
          matchedNames(call));
      assertEquals(1, rig.metric("low_priority_subscribers"));
    }
  }
}
