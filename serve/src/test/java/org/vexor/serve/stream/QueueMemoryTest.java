package org.vexor.serve.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.vexor.proto.SlotStatus.SLOT_FINALIZED;
import static org.vexor.serve.stream.StreamRig.all;
import static org.vexor.serve.stream.StreamRig.await;
import static org.vexor.serve.stream.StreamRig.status;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.proto.CommitmentLevel;
import org.vexor.proto.GeyserGrpc;
import org.vexor.proto.SubscribeRequest;
import org.vexor.proto.SubscribeRequestFilterBlocks;
import org.vexor.proto.SubscribeUpdate;
import org.vexor.serve.stream.access.StreamLimits;
import org.vexor.serve.stream.access.SubscriberInfo;

/// Tests which calls end when the queues exceed their memory budget, which is 1 MiB here.
final class QueueMemoryTest {
  @TempDir private Path directory;
  private final List<ManagedChannel> channels = new ArrayList<>();

  @AfterEach
  void closeChannels() {
    channels.forEach(ManagedChannel::shutdownNow);
  }

  private StreamRig startRig() throws IOException {
    var config =
        new StreamConfig(
            Optional.of(StreamRig.grpcConfig(StreamRig.ANY_PORT)),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            StreamLimits.DEFAULT,
            0,
            new StreamBuffers(256 << 10, 128 << 10, 1 << 20));
    return new StreamRig(directory, config, true);
  }

  private static SubscribeRequest.Builder blocks(SubscribeRequestFilterBlocks.Builder filter) {
    return all().clearTransactions().putBlocks("b", filter.build());
  }

  /// Requests whose updates differ, so that the calls cannot share them.
  private static List<SubscribeRequest.Builder> requests() {
    return List.of(
        all(),
        blocks(SubscribeRequestFilterBlocks.newBuilder()),
        blocks(SubscribeRequestFilterBlocks.newBuilder().setIncludeEntries(true)),
        blocks(
            SubscribeRequestFilterBlocks.newBuilder()
                .addAccountInclude(TestBlock.PAYER.publicKey().toString())));
  }

  private static void assertGetTheBlock(List<StreamRig.Call<SubscribeUpdate>> calls)
      throws InterruptedException {
    for (var call : calls) {
      assertEquals(
          7_000,
          call.until(status(10, SLOT_FINALIZED)).stream()
              .mapToInt(each -> each.hasTransaction() ? 1 : each.getBlock().getTransactionsCount())
              .sum());
    }
  }

  /// The block takes 1.5 MB as batches, and 2.2 MB as an update.
  @ParameterizedTest
  @ValueSource(ints = {CommitmentLevel.PROCESSED_VALUE, CommitmentLevel.FINALIZED_VALUE})
  void aBlockLargerThanTheBudgetReachesEverySubscriberLiveAndReplayed(int commitment)
      throws Exception {
    try (var rig = startRig()) {
      var calls =
          requests().stream()
              .map(each -> rig.subscribe(each.setCommitmentValue(commitment)))
              .toList();
      rig.receiveAndFinalize(TestBlock.large(10, 35, 200));
      assertGetTheBlock(calls);
      assertGetTheBlock(
          requests().stream()
              .map(each -> rig.subscribe(each.setCommitmentValue(commitment).setFromSlot(10)))
              .toList());
      assertEquals(0, rig.metric("slow_disconnects"));
    }
  }

  @Test
  void theClientThatUsesTheMostLosesItsCallsBeforeOneThatHasStalledForLonger() throws Exception {
    try (var rig = startRig()) {
      startStalledCalls(rig, 1, all().build());
      rig.receive(TestBlock.large(10, 20, 100).shreds());
      await(() -> rig.metric("queue_memory_bytes") >= 128 << 10);
      for (int second = 0; second < 3; second++) {
        rig.streams.execute(rig.streams.outputs::everySecond);
      }
      // Each update has a long name, which the calls do not share.
      var request =
          all()
              .clearTransactions()
              .putTransactions("x".repeat(128), all().getTransactionsOrThrow("t"));
      startStalledCalls(rig, 60, request.build());
      rig.receive(TestBlock.large(11, 20, 100).shreds());
      await(() -> rig.metric("disconnects_memory") > 0);
      assertEquals(
          2,
          rig.streams.outputs.access.subscribers().stream()
              .map(SubscriberInfo::address)
              .distinct()
              .count(),
          "both clients are still subscribed");
    }
  }

  /// Each block takes 0.3 MB as batches, which makes it large.
  @Test
  void aLargeBlockThatFitsDoesNotWaitForAStalledCall() throws Exception {
    try (var rig = startRig()) {
      startStalledCalls(rig, 1, blocks(SubscribeRequestFilterBlocks.newBuilder()).build());
      var reader = rig.subscribe(blocks(SubscribeRequestFilterBlocks.newBuilder()));
      for (int slot = 10; slot < 13; slot++) {
        rig.receive(TestBlock.large(slot, 7, 200).shreds());
        assertEquals(slot, reader.until(SubscribeUpdate::hasBlock).getLast().getBlock().getSlot());
      }
      assertEquals(0, rig.metric("slow_disconnects"));
    }
  }

  /// Starts calls that read nothing, on a new connection.
  private void startStalledCalls(StreamRig rig, int count, SubscribeRequest request) {
    long subscribersBefore = rig.metric("subscribers");
    var channel =
        NettyChannelBuilder.forAddress(rig.address())
            .usePlaintext()
            .flowControlWindow(65_535)
            .build();
    channels.add(channel);
    for (int i = 0; i < count; i++) {
      var call = channel.newCall(GeyserGrpc.getSubscribeMethod(), CallOptions.DEFAULT);
      call.start(new ClientCall.Listener<>() {}, new Metadata());
      call.sendMessage(request);
    }
    await(() -> rig.metric("subscribers") == subscribersBefore + count);
  }
}
