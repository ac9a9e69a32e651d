package org.vexor.node.cli.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.vexor.node.cli.RunningCommand;
import org.vexor.packet.Endpoint;
import org.vexor.proto.GeyserGrpc;
import org.vexor.proto.SubscribeRequest;
import org.vexor.proto.SubscribeRequestFilterTransactions;
import org.vexor.serve.stream.grpc.GrpcClient;
import org.vexor.solana.crypto.Keypair;

/// Tests which of the blocks in an existing ledger a node replays to a subscriber.
final class StoredShredsTest {
  private static final String LEADER = "--leader=" + TowerBlocks.LEADER.publicKey();

  @TempDir private Path directory;

  private Path ledger() {
    return directory.resolve("ledger");
  }

  /// Slots 100 and 102 of the leader, and slot 101 of `signer`.
  private static List<byte[]> blocks(Keypair signer) {
    return List.of(
            TowerBlocks.valid(100), TowerBlocks.signedBy(signer, 101), TowerBlocks.valid(102))
        .stream()
        .flatMap(List::stream)
        .toList();
  }

  private void importShreds(List<byte[]> shreds) throws IOException {
    var bytes = new ByteArrayOutputStream();
    for (byte[] shred : shreds) {
      bytes.write(
          ByteBuffer.allocate(4).order(ByteOrder.LITTLE_ENDIAN).putInt(shred.length).array());
      bytes.write(shred);
    }
    Path capture = Files.write(directory.resolve("capture.bin"), bytes.toByteArray());
    var _ = RunningCommand.runSuccessfully("ledger", "import", ledger(), capture);
  }

  private void receive(List<byte[]> shreds, String option) throws Exception {
    try (var node = RunningNode.start("--ledger=" + ledger(), option)) {
      node.receive(shreds);
      node.await(() -> node.metric("ledger", "stored") == shreds.size());
    }
  }

  /// A schedule that begins at slot 102.
  private String[] laterSchedule() throws IOException {
    String json = "{\"" + TowerBlocks.LEADER.publicKey() + "\":[0,1,2,3]}";
    Path file = Files.writeString(directory.resolve("schedule.json"), json);
    return new String[] {"--leader-schedule=" + file, "--epoch-start=102"};
  }

  /// Subscribes from slot 100, and returns the delivered slots and then the call's error, if any.
  private String replay(String... leaders) throws Exception {
    List<Long> slots = new CopyOnWriteArrayList<>();
    String[] options = RunningCommand.flatten("--ledger=" + ledger(), "--grpc=0", List.of(leaders));
    try (var node = RunningNode.start(options);
        var client =
            new GrpcClient(
                Endpoint.parse(node.awaitLog("gRPC +https?://(\\S+)\\s")).toSocketAddress())) {
      CompletableFuture<String> end =
          client
              .subscribe(
                  GeyserGrpc.getSubscribeMethod(),
                  SubscribeRequest.newBuilder()
                      .putTransactions(
                          "all", SubscribeRequestFilterTransactions.getDefaultInstance())
                      .setFromSlot(100)
                      .build(),
                  update -> {
                    if (update.hasTransaction()) {
                      slots.add(update.getTransaction().getSlot());
                    }
                  })
              .thenApply(status -> " " + String.valueOf(status.getDescription()).split(":", -1)[0]);
      node.await(() -> end.isDone() || slots.contains(102L));
      return slots + end.getNow("");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          true  | true  | true  | [100, 101, 102]
          true  | false | true  | [100] gap in slots 101 to 101
          true  | false | false | [] gap in slots 100 to 101
          false | true  | true  | [100, 101, 102]
          false | false | true  | [100] gap in slots 101 to 101
          false | false | false | [] gap in slots 100 to 101
          """)
  void anUncheckedBlockIsReplayedOnlyIfItsLeaderSignedIt(
      boolean isImported, boolean isSigned, boolean isLeaderKnown, String expected)
      throws Exception {
    List<byte[]> shreds = blocks(isSigned ? TowerBlocks.LEADER : Keypair.generate());
    if (isImported) {
      importShreds(shreds);
    } else {
      receive(shreds, "--allow-unverified-shreds");
    }
    assertEquals(expected, isLeaderKnown ? replay(LEADER) : replay(laterSchedule()));
  }

  @Test
  void unverifiedShredsDoNotAffectOtherSlots() throws Exception {
    List<byte[]> verified = blocks(TowerBlocks.LEADER);
    receive(verified, LEADER);
    importShreds(verified); // adds nothing
    importShreds(TowerBlocks.valid(103));
    receive(List.of(), "--allow-unverified-shreds");
    String replayed = replay(laterSchedule());
    assertTrue(replayed.startsWith("[100, 101, 102"), replayed);
  }

  @Test
  void aBlockThatWasVerifiedOnReceiptOutlivesItsLeaderSchedule() throws Exception {
    receive(blocks(TowerBlocks.LEADER), LEADER);
    assertEquals("[100, 101, 102]", replay(laterSchedule()));
  }
}
