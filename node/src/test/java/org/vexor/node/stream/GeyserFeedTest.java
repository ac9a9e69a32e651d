package org.vexor.node.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.node.stream.grpc.GrpcClient;
import org.vexor.node.stream.grpc.GrpcStatus;
import org.vexor.node.stream.grpc.ProtoReader;
import org.vexor.node.stream.grpc.ProtoWriter;
import org.vexor.runtime.ledger.Ledger;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.solana.rpc.ClusterRpc;
import org.vexor.solana.rpc.RpcClient;
import org.vexor.testkit.rpc.StubRpc;
import org.vexor.turbine.store.ChainEntry;

/// Blocks of a real validator, as a client of Yellowstone gets them.
final class GeyserFeedTest {
  /// Fields of `SubscribeRequest`.
  private static final int SLOTS = 2;

  private static final int TRANSACTIONS = 3;
  private static final int BLOCKS_META = 5;
  private static final int COMMITMENT = 6;
  private static final int ENTRY = 8;
  private static final int FROM_SLOT = 11;

  private final BlockingQueue<byte[]> told = new LinkedBlockingQueue<>();

  private static ProtoWriter named(String name) {
    return new ProtoWriter().text(1, name).message(2, new ProtoWriter());
  }

  private static Streams open() throws Exception {
    return new Streams(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
  }

  @Test
  void entriesAndBlocksAreWhatTheValidatorMade() throws Exception {
    try (var streams = open();
        var client = new GrpcClient(streams.address())) {
      var _ = client.call(GeyserFeed.PATH, List.of(everything()), told::add);
      awaitSubscriber(streams);
      StreamsTest.receive(streams);
      checkBlocks(read(3));
    }
  }

  @Test
  void whatWentByComesOutOfTheLedger(@TempDir Path folder) throws Exception {
    try (var ledger = new Ledger(folder, 64 << 20)) {
      StreamsTest.shreds().forEach(shred -> ledger.sink().accept(shred, 0, shred.length));
      while (!ledger.content().slots().containsKey(159L)) {
        Thread.sleep(1);
      }
      try (var streams =
              new Streams(
                  Optional.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)),
                  Optional.empty(),
                  Optional.empty(),
                  Optional.of(ledger.content()),
                  new KnownTables(),
                  Optional.empty());
          var client = new GrpcClient(streams.address())) {
        var _ =
            client.call(GeyserFeed.PATH, List.of(everything().number(FROM_SLOT, 157)), told::add);
        checkBlocks(read(3));
        var end =
            client.call(GeyserFeed.PATH, List.of(everything().number(FROM_SLOT, 9)), told::add);
        assertEquals(
            "from_slot 9: the ledger begins with slot 157", end.get(2, TimeUnit.MINUTES).text());
      }
    }
  }

  @Test
  void whoWantsFinalBlocksGetsThemAlone(@TempDir Path folder) throws Exception {
    try (var ledger = new Ledger(folder, 64 << 20);
        var rpc = new StubRpc(Pubkey.ZERO.toString());
        var asked = new RpcClient(rpc.url(), Duration.ofSeconds(30));
        var streams =
            new Streams(
                Optional.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)),
                Optional.empty(),
                Optional.empty(),
                Optional.of(ledger.content()),
                new KnownTables(),
                Optional.of(new ClusterRpc(asked)));
        var client = new GrpcClient(streams.address())) {
      var _ = client.call(GeyserFeed.PATH, List.of(everything().number(COMMITMENT, 1)), told::add);
      awaitSubscriber(streams);
      StreamsTest.receive(streams);
      StreamsTest.shreds().forEach(shred -> ledger.sink().accept(shred, 0, shred.length));
      ledger.finalized(new ChainEntry.Block(new BlockRef(158, Hash.ZERO), 157));
      Map<Integer, List<Fields>> all = read(1);
      assertEquals(158, all.getOrDefault(GeyserFeed.BLOCK, List.of()).getFirst().number(1));
      assertEquals(13, ofSlot(all, GeyserFeed.TRANSACTION, 2, 158).stream().distinct().count());
      assertEquals(13, all.getOrDefault(GeyserFeed.TRANSACTION, List.of()).size());
    }
  }

  private static void awaitSubscriber(Streams streams) throws InterruptedException {
    while (streams.status().getFirst().figures().getOrDefault("subscribers", 0).intValue() == 0) {
      Thread.sleep(1);
    }
  }

  private static ProtoWriter everything() {
    return new ProtoWriter()
        .message(SLOTS, named("s"))
        .message(TRANSACTIONS, named("t"))
        .message(BLOCKS_META, named("b"))
        .message(ENTRY, named("e"));
  }

  private static void checkBlocks(Map<Integer, List<Fields>> all) {
    List<Fields> blocks = all.getOrDefault(GeyserFeed.BLOCK, List.of());
    assertEquals(3, blocks.size());
    for (Fields block : blocks) {
      List<Fields> entries = ofSlot(all, GeyserFeed.ENTRY, 1, block.number(1));
      assertEquals(block.number(9), entries.size());
      long transactions = 0;
      for (int i = 0; i < entries.size(); i++) {
        assertEquals(i, entries.get(i).number(2));
        assertEquals(transactions, entries.get(i).number(6));
        transactions += entries.get(i).number(5);
      }
      assertEquals(block.number(8), transactions);
      assertEquals(
          new String(block.bytes(2), StandardCharsets.US_ASCII),
          Hash.of(entries.getLast().bytes(4)).toString());
      assertEquals(transactions, ofSlot(all, GeyserFeed.TRANSACTION, 2, block.number(1)).size());
    }
  }

  private static List<Fields> ofSlot(
      Map<Integer, List<Fields>> all, int kind, int field, long slot) {
    return all.getOrDefault(kind, List.of()).stream()
        .filter(each -> each.number(field) == slot)
        .toList();
  }

  /// Of one message; those that are not there are 0, and empty.
  private record Fields(Map<Integer, Long> numbers, Map<Integer, byte[]> texts) {
    static Fields of(byte[] message) {
      var fields = new Fields(new HashMap<>(), new HashMap<>());
      var reader = new ProtoReader(message);
      while (reader.next()) {
        fields.numbers.put(reader.field(), reader.number());
        fields.texts.put(reader.field(), reader.bytes());
      }
      return fields;
    }

    long number(int field) {
      return numbers.getOrDefault(field, 0L);
    }

    byte[] bytes(int field) {
      return texts.getOrDefault(field, new byte[0]);
    }
  }

  /// Updates by kind, until so many slots are complete.
  private Map<Integer, List<Fields>> read(int slots) throws Exception {
    Map<Integer, List<Fields>> all = new HashMap<>();
    while (all.getOrDefault(GeyserFeed.SLOT, List.of()).size() < slots
        || all.getOrDefault(GeyserFeed.BLOCK, List.of()).size() < slots) {
      byte[] next = told.poll(2, TimeUnit.MINUTES);
      assertNotNull(next, "nothing came");
      var reader = new ProtoReader(next);
      while (reader.next()) {
        if (reader.field() > 1 && reader.field() < 11) {
          all.computeIfAbsent(reader.field(), _ -> new ArrayList<>())
              .add(Fields.of(reader.bytes()));
        }
      }
    }
    return all;
  }

  @Test
  void whatOnlyAValidatorKnowsIsRefusedByName() throws Exception {
    try (var streams = open();
        var client = new GrpcClient(streams.address())) {
      var end =
          client
              .call(
                  GeyserFeed.PATH,
                  List.of(new ProtoWriter().message(1, named("accounts"))),
                  told::add)
              .get(2, TimeUnit.MINUTES);
      assertEquals(GrpcStatus.UNIMPLEMENTED.code(), end.status());
      assertTrue(end.text().endsWith("there are no accounts"), end.text());
    }
  }

  @Test
  void questionsHaveOneAnswer() throws Exception {
    try (var streams = open();
        var client = new GrpcClient(streams.address())) {
      var end =
          client.call("/geyser.Geyser/Ping", List.of(new ProtoWriter().number(1, 7)), told::add);
      assertEquals(GrpcStatus.OK.code(), end.get(2, TimeUnit.MINUTES).status());
      assertEquals(7, NamedMessage.number(told.remove()));
    }
  }

  @Test
  void whatShredsDoNotTellAnotherNodeIsAsked() throws Exception {
    String path = "/geyser.Geyser/IsBlockhashValid";
    var question = new ProtoWriter().text(1, Hash.ZERO.toString());
    try (var streams = open();
        var client = new GrpcClient(streams.address())) {
      var end = client.call(path, List.of(question), told::add);
      assertEquals(GrpcStatus.UNIMPLEMENTED.code(), end.get(2, TimeUnit.MINUTES).status());
    }
    try (var rpc = new StubRpc(Pubkey.ZERO.toString());
        var asked = new RpcClient(rpc.url(), Duration.ofSeconds(30));
        var streams =
            new Streams(
                Optional.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                new KnownTables(),
                Optional.of(new ClusterRpc(asked)));
        var client = new GrpcClient(streams.address())) {
      var end = client.call(path, List.of(question), told::add);
      assertEquals(GrpcStatus.OK.code(), end.get(2, TimeUnit.MINUTES).status());
      assertEquals(Map.of(1, 1L, 2, 1L), Fields.of(told.remove()).numbers());
    }
  }

  @Test
  void whoWaitsForOneTransactionNamesIt() {
    Signature one = Signature.of(new byte[Signature.LENGTH]);
    var filter = new ProtoWriter().text(5, one.toString());
    GeyserRequest request =
        read(new ProtoWriter().message(3, new ProtoWriter().text(1, "mine").message(2, filter)));
    assertEquals(List.of("mine"), request.matching(false, Set::of, Optional.of(one)));
    assertEquals(List.of(), request.matching(false, Set::of, Optional.empty()));
  }

  @Test
  void whoWantsCommitmentsAloneIsNotToldOfSteps() {
    GeyserRequest request =
        read(
            new ProtoWriter()
                .message(SLOTS, named("all"))
                .message(
                    SLOTS,
                    new ProtoWriter().text(1, "few").message(2, new ProtoWriter().number(1, 1))));
    assertEquals(List.of("all"), request.slots(DeshredFeed.COMPLETED));
    assertEquals(List.of("all", "few"), request.slots(DeshredFeed.PROCESSED));
    assertEquals(List.of("all", "few"), request.slots(DeshredFeed.DEAD));
  }

  private static GeyserRequest read(ProtoWriter request) {
    return GeyserRequest.read(Arrays.copyOf(request.bytes(), request.length()));
  }

  @Property(tries = 500)
  void anyRequestIsReadOrRefused(@ForAll byte[] bytes) {
    try {
      assertTrue(GeyserRequest.read(bytes).transactions().size() <= bytes.length);
    } catch (IllegalArgumentException e) {
      assertTrue(String.valueOf(e.getMessage()).length() > 0);
    }
  }
}
