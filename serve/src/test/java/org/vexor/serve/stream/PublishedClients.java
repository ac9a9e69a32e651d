package org.vexor.serve.stream;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.vexor.serve.stream.ClientApplications.NAMES;
import static org.vexor.serve.stream.StreamRig.await;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.proto.GeyserGrpc;
import org.vexor.proto.SubscribeRequest;
import org.vexor.solana.Base58;
import org.vexor.turbine.store.ChainEntry;

/// Checks that applications on the published Yellowstone clients receive every finalized
/// transaction, or an error, or a gap through their own `slots` filter. `system-tests/yellowstone`
/// builds the applications and runs this class, whose name keeps it out of the ordinary build.
final class PublishedClients {
  @TempDir private Path directory;
  private StreamRig rig;
  private InetSocketAddress address = StreamRig.ANY_PORT;
  private Optional<ClientApplications> applications = Optional.empty();

  /// The lines that an application prints for the transactions of the finalized chain.
  private final List<String> expected = new ArrayList<>();

  @BeforeEach
  void startNode() throws IOException {
    rig = newNode(true);
    address = rig.address();
  }

  private StreamRig newNode(boolean usesLedger) throws IOException {
    long logBytes = StreamBuffers.DEFAULT.logBytes();
    var config =
        StreamRig.config(
            StreamRig.grpcConfig(address), Optional.empty(), Optional.empty(), logBytes);
    return new StreamRig(directory, config, usesLedger);
  }

  @AfterEach
  void stop() {
    applications.ifPresent(ClientApplications::close);
    rig.close();
  }

  @ParameterizedTest
  @EnumSource(ChainEntry.Reason.class)
  void aGapInTheFinalizedChain(ChainEntry.Reason reason) throws Exception {
    subscribeAndReceive();
    lose(20, 23);
    rig.finalized(new ChainEntry.Gap(20, 23, reason));
    finalizeBlocks(24, 29);
    check(_ -> true);
  }

  @Test
  void aFinalizedBlockOfWhichOnlyAPartArrived() throws Exception {
    subscribeAndReceive();
    rig.receive(TestBlock.of(20, 19).shreds().subList(0, 64));
    rig.finalized(expect(TestBlock.of(20, 19)).chainEntry());
    finalizeBlocks(21, 29);
    check(_ -> true);
  }

  @Test
  void aFromSlotBeforeTheLedger() throws Exception {
    lose(5, 9);
    finalizeBlocks(10, 19);
    applications = Optional.of(new ClientApplications(address.getPort(), "5", NAMES));
    awaitEach(_ -> false);
    check(_ -> true);
  }

  @Test
  void aParentChangeAndAReplacedBlock() throws Exception {
    subscribeAndReceive();
    rig.receiveAndFinalize(
        expect(TestBlock.of(21, 19, TestBlock.transfers(1, 2), TestBlock.transfers(3, 4))));
    TestBlock winner = expect(TestBlock.of(22, 21));
    rig.receive(TestBlock.of(22, 21, List.of(), TestBlock.transfers(5, 6)).shreds().subList(0, 96));
    rig.assembler.reopen(winner.chainEntry().block());
    rig.receiveAndFinalize(winner);
    finalizeBlocks(23, 29);
    check(_ -> false);
  }

  /// The node stops within block 20, and has the blocks up to 24 when the clients reconnect.
  @Test
  void aRestart() throws Exception {
    subscribeAndReceive();
    rig.receive(TestBlock.of(20, 19).shreds().subList(0, 64));
    rig.close();
    try (var backfill = new StreamRig(directory)) {
      LongStream.rangeClosed(20, 24)
          .forEach(slot -> backfill.receiveAndFinalize(expect(TestBlock.of(slot, slot - 1))));
    }
    rig = newNode(true);
    finalizeBlocks(25, 29);
    check(name -> !name.contains("reconnect"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aRestartThatLosesBlocks(boolean usesLedger) throws Exception {
    subscribeAndReceive();
    rig.close();
    lose(20, 23);
    rig = newNode(usesLedger);
    rig.finalized(new ChainEntry.Gap(20, 23, ChainEntry.Reason.UNAVAILABLE));
    finalizeBlocks(24, 29);
    check(_ -> true);
  }

  /// Blocks 21 to 25 arrive before the restart, and block 20 after it.
  @Test
  void aRestartDuringARepair() throws Exception {
    subscribeAndReceive();
    LongStream.rangeClosed(21, 25)
        .forEach(slot -> rig.receive(TestBlock.of(slot, slot - 1).shreds()));
    rig.close();
    rig = newNode(true);
    finalizeBlocks(20, 29);
    check(name -> !name.contains("reconnect") || name.matches(".*processed.*meta.*"));
  }

  /// Starts all subscriptions, and waits until they have received the blocks 10 to 19.
  private void subscribeAndReceive() throws IOException {
    finalizeBlocks(9, 9);
    expected.clear();
    await(() -> rig.ledger.content().finality().last().isPresent());
    applications = Optional.of(new ClientApplications(address.getPort(), "-", NAMES));
    await(() -> rig.metric("subscribers") == NAMES.size());
    finalizeBlocks(10, 19);
    awaitEach(lines -> lines.contains(expected.getLast()));
    check(_ -> false);
  }

  private void finalizeBlocks(long firstSlot, long lastSlot) {
    LongStream.rangeClosed(firstSlot, lastSlot)
        .forEach(slot -> rig.receiveAndFinalize(expect(TestBlock.of(slot, slot - 1))));
  }

  private void lose(long firstSlot, long lastSlot) {
    LongStream.rangeClosed(firstSlot, lastSlot)
        .forEach(slot -> expect(TestBlock.of(slot, slot - 1)));
  }

  private TestBlock expect(TestBlock block) {
    for (String signature : block.signatures()) {
      expected.add(
          "transaction %d %s"
              .formatted(
                  block.chainEntry().lastSlot(),
                  HexFormat.of().formatHex(Base58.decode(signature))));
    }
    return block;
  }

  /// Waits until each subscription has failed or its lines satisfy `isDone`.
  private void awaitEach(Predicate<List<String>> isDone) {
    for (String name : NAMES) {
      List<String> lines = applications.orElseThrow().lines(name);
      assertAll(name, () -> await(() -> hasLine(lines, "error .*") || isDone.test(lines)));
    }
  }

  /// Waits for the end of the chain, and checks what each subscription has received.
  ///
  /// @param mayBeIncomplete selects the subscriptions that may get an error or a gap
  private void check(Predicate<String> mayBeIncomplete) {
    awaitEach(lines -> lines.contains(expected.getLast()));
    assertAll(NAMES.stream().map(name -> () -> check(name, mayBeIncomplete.test(name))));
  }

  private void check(String name, boolean mayBeIncomplete) {
    List<String> lines = applications.orElseThrow().lines(name);
    if (hasLine(lines, "error .*")
        || (name.contains("slots") && hasLine(lines, "dead \\d+ gap in slots .*"))) {
      assertTrue(mayBeIncomplete, () -> name + ": " + lines.getLast());
    } else {
      assertEquals(
          List.of(), expected.stream().filter(line -> !lines.contains(line)).toList(), name);
    }
  }

  private static boolean hasLine(List<String> lines, String regex) {
    return lines.stream().anyMatch(line -> line.matches(regex));
  }

  /// Compares the clients' requests with the recording that [RecordedClientsTest] replays, or
  /// rewrites it if the system property `vexor.record` is true.
  @Test
  void theRecordingIsCurrent() throws Exception {
    var requests = new LinkedBlockingQueue<RecordedRequest>();
    var userAgent = Metadata.Key.of("user-agent", Metadata.ASCII_STRING_MARSHALLER);
    var service =
        ServerServiceDefinition.builder(GeyserGrpc.SERVICE_NAME)
            .addMethod(
                GeyserGrpc.getSubscribeMethod(),
                (call, headers) -> {
                  call.sendHeaders(new Metadata());
                  call.request(1);
                  return new ServerCall.Listener<SubscribeRequest>() {
                    @Override
                    public void onMessage(SubscribeRequest request) {
                      requests.add(
                          new RecordedRequest("", String.valueOf(headers.get(userAgent)), request));
                    }
                  };
                });
    var server =
        NettyServerBuilder.forAddress(StreamRig.ANY_PORT).addService(service.build()).build();
    List<RecordedRequest> current = new ArrayList<>();
    try {
      server.start();
      for (String name : NAMES) {
        try (var _ = new ClientApplications(server.getPort(), "-", List.of(name))) {
          await(() -> !requests.isEmpty());
          RecordedRequest sent = requests.remove();
          current.add(new RecordedRequest(name, sent.userAgent(), sent.request()));
        }
      }
    } finally {
      server.shutdownNow();
    }
    if (Boolean.getBoolean("vexor.record")) {
      Files.write(RecordedRequest.FILE, current.stream().map(RecordedRequest::toLine).toList());
    }
    assertEquals(
        RecordedRequest.readAll(),
        current,
        "a client has changed: compare it with AutoReconnect, and run again with --record");
  }
}
