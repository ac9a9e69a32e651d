package org.vexor.node.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.node.stream.grpc.GrpcClient;
import org.vexor.node.stream.grpc.ProtoReader;
import org.vexor.node.stream.grpc.ProtoWriter;
import org.vexor.runtime.ledger.Ledger;
import org.vexor.solana.Signature;
import org.vexor.solana.entry.EntryBatchReader;
import org.vexor.solana.transaction.TransactionView;
import org.vexor.turbine.block.AssemblerOptions;
import org.vexor.turbine.block.BlockAssembler;
import org.vexor.turbine.block.BlockChecks;
import org.vexor.turbine.fec.ShredFate;
import org.vexor.turbine.merkle.MerkleHasher;
import org.vexor.turbine.shred.ShredView;

/// Slots whose leader gave the block another parent, or made two blocks: what a client of each
/// stream is left with are the transactions of the block that counts.
final class TakenBackTest {
  private static final long SLOT = 10;
  private static final Pattern BEFORE = Pattern.compile("shreds before ([0-9]+)");

  private final InetSocketAddress anyPort =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
  private final BlockingQueue<DeshredUpdate> deshred = new LinkedBlockingQueue<>();
  private final BlockingQueue<byte[]> geyser = new LinkedBlockingQueue<>();
  private final BlockingQueue<byte[]> shredstream = new LinkedBlockingQueue<>();
  private final HttpClient browser = HttpClient.newHttpClient();
  private Streams streams;
  private DeshredClient deshredClient;
  private GrpcClient geyserClient;
  private Stream<String> events;
  private BlockAssembler assembler;

  @BeforeEach
  void subscribe() throws Exception {
    var site = new EntryEvents(anyPort, new KnownTables());
    streams =
        new Streams(
            Optional.of(anyPort),
            Optional.empty(),
            Optional.of(site),
            Optional.empty(),
            new KnownTables(),
            Optional.empty());
    assembler =
        new BlockAssembler(
            AssemblerOptions.live(BlockChecks.NONE), () -> 0, streams.blocks(), streams.sink());
    deshredClient = new DeshredClient(streams.address());
    var _ = deshredClient.subscribe(List.of(), true, deshred::add);
    geyserClient = new GrpcClient(streams.address());
    var _ =
        geyserClient.call(
            GeyserFeed.PATH,
            List.of(new ProtoWriter().message(2, named()).message(3, named()).message(5, named())),
            geyser::add);
    var _ = geyserClient.call(ShredstreamFeed.PATH, List.of(new ProtoWriter()), shredstream::add);
    URI uri = URI.create("http://127.0.0.1:" + site.address().getPort() + "/entries");
    events =
        browser
            .send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofLines())
            .body();
    long lastNs = System.nanoTime() + TimeUnit.MINUTES.toNanos(2);
    while (streams.status().getFirst().figures().getOrDefault("subscribers", 0).intValue() < 4) {
      assertTrue(System.nanoTime() < lastNs);
      Thread.sleep(1);
    }
  }

  private static ProtoWriter named() {
    return new ProtoWriter().text(1, "all").message(2, new ProtoWriter());
  }

  @AfterEach
  void close() {
    events.close();
    browser.close();
    deshredClient.close();
    geyserClient.close();
    streams.close();
  }

  private void receive(List<byte[]> shreds) {
    var shred = new ShredView();
    var hasher = new MerkleHasher();
    byte[] root = new byte[32];
    for (byte[] datagram : shreds) {
      shred.parse(datagram, 0, datagram.length);
      hasher.root(shred, root, 0);
      if (assembler.offer(shred, root, 0) == ShredFate.KEPT) {
        streams.sink().accept(datagram, 0, datagram.length);
      }
    }
  }

  @Test
  void whatTheLeaderVoidedInMidBlock() throws Exception {
    var block = RivalBlock.of(SLOT, List.of(1, 2), List.of(2, 3));
    receive(block.shreds());
    assertStanding(block, 1);
  }

  /// Batches that count come before it is known that others do not.
  @Test
  void whatTheLeaderVoidedWhenItsWordComesLate() throws Exception {
    var block = RivalBlock.of(SLOT, List.of(1, 2), List.of(2, 3, 4));
    List<byte[]> shreds = new ArrayList<>(block.shreds());
    Collections.shuffle(shreds, new Random(3));
    receive(shreds);
    assertStanding(block, 1);
  }

  @Test
  void theBlockOnWhichValidatorsDidNotAgree() throws Exception {
    var other = RivalBlock.of(SLOT, List.of(), List.of(1, 2, 5, 6));
    var agreed = RivalBlock.of(SLOT, List.of(), List.of(1, 3));
    receive(other.shreds());
    assembler.reopen(agreed.block());
    receive(agreed.shreds());
    assertStanding(agreed, 2);
  }

  @Test
  void aPartOfABlockOnWhichValidatorsDidNotAgree() throws Exception {
    var other = RivalBlock.of(SLOT, List.of(), List.of(1, 2, 5, 6));
    var agreed = RivalBlock.of(SLOT, List.of(7), List.of(1, 3));
    receive(other.shreds().subList(0, 130));
    assembler.reopen(agreed.block());
    receive(agreed.shreds());
    assertStanding(agreed, 1);
  }

  /// Out of the ledger comes the block that counts alone.
  @Test
  void theLedgerGivesTheBlockThatCounts(@TempDir Path folder) throws Exception {
    var other = RivalBlock.of(SLOT, List.of(), List.of(1, 2, 5, 6));
    var agreed = RivalBlock.of(SLOT, List.of(), List.of(1, 3));
    try (var ledger = new Ledger(folder, 64 << 20)) {
      List<byte[]> all = new ArrayList<>(other.shreds());
      all.addAll(agreed.shreds());
      all.forEach(shred -> ledger.sink().accept(shred, 0, shred.length));
      while (ledger.content().shreds(SLOT) < all.size()) {
        Thread.sleep(1);
      }
      try (var replayed =
              new Streams(
                  Optional.of(anyPort),
                  Optional.empty(),
                  Optional.empty(),
                  Optional.of(ledger.content()),
                  new KnownTables(),
                  Optional.empty());
          var client = new GrpcClient(replayed.address())) {
        var request = new ProtoWriter().message(2, named()).message(3, named()).number(11, SLOT);
        var _ = client.call(GeyserFeed.PATH, List.of(request), geyser::add);
        assertEquals(agreed.signatures(), standingOfGeyser(1));
      }
    }
  }

  /// @param ends how often the slot is told to be complete
  private void assertStanding(RivalBlock block, int ends) throws Exception {
    assertEquals(block.signatures(), standingOfDeshred(ends));
    assertEquals(block.signatures(), standingOfGeyser(ends));
    assertEquals(block.signatures(), standingOfEvents(ends));
    long lastNs = System.nanoTime() + TimeUnit.MINUTES.toNanos(2);
    while (!toldOfShredstream().containsAll(block.signatures())) {
      assertTrue(System.nanoTime() < lastNs);
      Thread.sleep(1);
    }
  }

  /// This protocol has no word for what is taken back.
  private Set<String> toldOfShredstream() {
    Set<String> told = new HashSet<>();
    var batch = new EntryBatchReader();
    for (byte[] message : shredstream) {
      var entry = new ProtoReader(message);
      while (entry.next()) {
        if (entry.field() == 2) {
          var _ = batch.wrap(entry.bytes(), 0, entry.bytes().length);
          while (batch.nextEntry()) {
            while (batch.nextTransaction()) {
              TransactionView transaction = batch.transaction();
              told.add(
                  Signature.of(transaction.bytes(), transaction.signatureOffset(0)).toString());
            }
          }
        }
      }
    }
    return told;
  }

  private static Set<String> all(Map<Long, Set<String>> byShred) {
    Set<String> all = new HashSet<>();
    byShred.values().forEach(all::addAll);
    return all;
  }

  private Set<String> standingOfDeshred(int ends) throws InterruptedException {
    var standing = new TreeMap<Long, Set<String>>();
    for (int ended = 0; ended < ends; ) {
      DeshredUpdate update = deshred.poll(2, TimeUnit.MINUTES);
      if (update instanceof DeshredUpdate.Transaction told) {
        standing
            .computeIfAbsent(told.firstShred(), _ -> new HashSet<>())
            .add(told.signature().toString());
      } else if (update instanceof DeshredUpdate.Slot slot && slot.isDead()) {
        var before = BEFORE.matcher(slot.trouble());
        standing.headMap(before.find() ? Long.parseLong(before.group(1)) : Long.MAX_VALUE).clear();
      } else {
        assertNotNull(update, "nothing came");
        ended++;
      }
    }
    return all(standing);
  }

  /// Here whatever came before a slot is dead is void.
  private Set<String> standingOfGeyser(int ends) throws InterruptedException {
    Set<String> standing = new HashSet<>();
    int blocks = 0;
    for (int ended = 0; ended < ends; ) {
      byte[] next = geyser.poll(2, TimeUnit.MINUTES);
      assertNotNull(next, "nothing came");
      var update = new ProtoReader(next);
      while (update.next()) {
        if (update.field() == GeyserFeed.TRANSACTION) {
          assertTrue(standing.add(signature(update.bytes())), "came twice");
        } else if (update.field() == GeyserFeed.BLOCK) {
          blocks++;
        } else if (update.field() == GeyserFeed.SLOT) {
          DeshredUpdate.Slot told =
              assertInstanceOf(
                  DeshredUpdate.Slot.class, DeshredUpdate.read(slot(update.bytes())).orElseThrow());
          if (told.isDead()) {
            standing.clear();
          }
          ended += told.isCompleted() ? 1 : 0;
        }
      }
    }
    assertTrue(blocks <= ends);
    return standing;
  }

  private static byte[] slot(byte[] content) {
    var update = new ProtoWriter().bytes(DeshredFeed.SLOT, content, 0, content.length);
    return Arrays.copyOf(update.bytes(), update.length());
  }

  private static String signature(byte[] transaction) {
    var outer = new ProtoReader(transaction);
    assertTrue(outer.next());
    var info = new ProtoReader(outer.bytes());
    assertTrue(info.next());
    return Signature.of(info.bytes()).toString();
  }

  private Set<String> standingOfEvents(int ends) throws Exception {
    var standing = new TreeMap<Long, Set<String>>();
    var json = new ObjectMapper();
    Iterator<String> lines = events.filter(line -> !line.isEmpty()).iterator();
    for (int ended = 0; ended < ends; ) {
      String event = lines.next();
      JsonNode data = json.readTree(lines.next().substring("data: ".length()));
      if (event.endsWith("entries")) {
        Set<String> signatures =
            standing.computeIfAbsent(data.get("first_shred").longValue(), _ -> new HashSet<>());
        data.get("transactions").forEach(each -> signatures.add(each.get("signature").textValue()));
      } else if (event.endsWith("taken_back")) {
        standing
            .headMap(
                data.has("before_shred") ? data.get("before_shred").longValue() : Long.MAX_VALUE)
            .clear();
      } else {
        ended++;
      }
    }
    return all(standing);
  }
}
