package org.vexor.turbine.entries;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.vexor.turbine.shred.ShredLayout.DATA_HEADER_BYTES;
import static org.vexor.turbine.shred.ShredLayout.SET_SHREDS;

import java.io.ByteArrayOutputStream;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.solana.entry.Entry;
import org.vexor.solana.entry.EntryBatchReader;
import org.vexor.solana.entry.EntryBatches;
import org.vexor.solana.entry.EntryChain;
import org.vexor.solana.entry.EntryRefusal;
import org.vexor.solana.transaction.CompiledInstruction;
import org.vexor.solana.transaction.Message;
import org.vexor.solana.transaction.Octets;
import org.vexor.solana.transaction.Transaction;
import org.vexor.solana.transaction.TransactionConfig;
import org.vexor.solana.transaction.TransactionView;
import org.vexor.turbine.ShredFixtures;
import org.vexor.turbine.shred.ShredLayout;
import org.vexor.turbine.shred.ShredView;
import org.vexor.turbine.shredder.Shredder;

/// After every shred, the listener holds exactly the entries that the shreds in hand prove.
final class EarlyEntriesTest {
  private static final long SLOT = 10;
  private static final int SET_BYTES = SET_SHREDS * 963;
  private static final int RESIGNED_SET_BYTES = SET_SHREDS * 899;

  /// A batch of the leader's block.
  ///
  /// @param entryEnds for each entry, the index of the shred that holds its last byte
  private record Batch(int first, int last, List<Entry> entries, List<Integer> entryEnds) {}

  /// A stream that runs only when it asks to be woken, and what its listener has received.
  private static final class Receiver {
    final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
    final LiveBlocks blocks = new LiveBlocks(this::onEvent, this::onPiece, () -> SLOT, 0);
    final StreamLock lock = new StreamLock(() -> 0);
    final Random schedule = new Random(1);
    final EntryStream stream = new EntryStream(blocks, tasks::add, lock, Optional.empty());
    final Map<Integer, List<Entry>> entries = new TreeMap<>();
    final List<String> events = new ArrayList<>();

    /// Passes the shreds as one burst. The stream's thread is busy for some of them.
    void receive(List<byte[]> shreds) {
      for (byte[] shred : shreds) {
        perhapsLocked(() -> stream.accept(view(shred), 0));
      }
      perhapsLocked(stream::flush);
      stream.idle();
      while (!tasks.isEmpty()) {
        tasks.remove().run();
      }
    }

    private void perhapsLocked(Runnable action) {
      if (schedule.nextInt(3) == 0) {
        lock.run(action);
      } else {
        action.run();
      }
    }

    private void onPiece(StreamEvent.Batch piece) {
      List<Entry> held = entries.computeIfAbsent(piece.firstShred(), _ -> new ArrayList<>());
      assertEquals(held.size(), piece.precedingEntries());
      held.addAll(parse(piece.bytes(), piece.bytes().length));
      events.add("piece " + piece.firstShred() + "-" + piece.lastShred());
    }

    private void onEvent(StreamEvent event) {
      switch (event) {
        case StreamEvent.Batch batch when batch.isFirstEvent() -> {
          List<Entry> all = parse(batch.bytes(), batch.bytes().length);
          List<Entry> held = entries.getOrDefault(batch.firstShred(), List.of());
          assertEquals(all.subList(0, held.size()), held);
          entries.put(batch.firstShred(), all);
          events.add("batch " + batch.firstShred() + "-" + batch.lastShred());
        }
        case StreamEvent.Dead _ -> events.add("abandoned");
        case StreamEvent.Gap gap -> events.add("gap " + gap.gap().reason());
        default -> {}
      }
    }

    private static List<Entry> parse(byte[] bytes, int length) {
      var reader = new EntryBatchReader();
      assertEquals(EntryRefusal.NONE, reader.wrap(bytes, 0, length));
      List<Entry> parsed = EntryBatches.copy(reader);
      assertEquals(EntryRefusal.NONE, reader.refusal());
      assertEquals(length, reader.consumedBytes());
      return parsed;
    }
  }

  @Property(tries = 150)
  void anyOrderLossAndDuplicationYieldsTheProvedEntries(@ForAll long seed) {
    var random = new Random(seed);
    List<byte[]> batches = new ArrayList<>();
    for (int count = random.nextInt(2, 5); count > 0; count--) {
      batches.add(randomBatch(random, count == 1));
    }
    check(shred(batches), random);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        ShredFixtures.AGAVE,
        "validator/agave-4.5.0-slots-157-159.bin.gz",
        "alpenglow/alpenglow.shreds.gz",
        "alpenglow/tower.shreds.gz",
        ShredFixtures.FIREDANCER
      })
  void soDoTheBlocksOfRealShredders(String capture) {
    Map<Long, List<byte[]>> blocks =
        ShredFixtures.datagrams(capture).stream()
            .filter(shred -> view(shred).isData())
            .sorted(Comparator.comparingInt(shred -> view(shred).index()))
            .collect(Collectors.groupingBy(shred -> view(shred).slot()));
    for (int seed = 0; seed < 8; seed++) {
      for (List<byte[]> block : blocks.values()) {
        check(block, new Random(seed));
      }
    }
  }

  /// The last batch exceeds its resigned set by fewer bytes than the count has.
  @Test
  void aBatchWhoseEntryCountSpansTwoSetsIsDeliveredWhole() {
    anyOrderLossAndDuplicationYieldsTheProvedEntries(990_736);
  }

  @Test
  void aBurstIsOnePiece() {
    List<byte[]> shreds = shred(List.of(batch(60), batch(1)));
    var receiver = new Receiver();
    receiver.receive(shreds.subList(0, 10));
    receiver.receive(shreds.subList(10, 40));
    receiver.receive(shreds.subList(40, 64));
    assertEquals(List.of("piece 0-31", "piece 0-63", "piece 0-63", "batch 0-63"), receiver.events);
  }

  @Test
  void anEntryThatExceedsAPieceWaitsForItsBatch() {
    var chain = new EntryChain(Hash.ZERO);
    List<Transaction> large =
        Collections.nCopies(BatchPrefixes.MAX_PIECE_BYTES / 800, transaction(new byte[800]));
    List<Entry> entries = List.of(chain.tick(1), chain.record(1, large), chain.tick(1));
    List<byte[]> shreds = shred(List.of(EntryBatches.serialize(entries), batch(1)));
    var receiver = new Receiver();
    shreds.forEach(shred -> receiver.receive(List.of(shred)));
    assertEquals(List.of("piece 0-31", "batch 0-159"), receiver.events.subList(0, 2));
    assertEquals(entries, receiver.entries.get(0));
  }

  @Test
  void aBlockOfWhichOnlyAPieceWasDeliveredIsRetractedWhenItIsReplaced() {
    var receiver = new Receiver();
    receiver.receive(shred(List.of(batch(20))).subList(0, 3));
    receiver.stream.replaced(new BlockRef(SLOT, Hash.ZERO));
    receiver.receive(List.of());
    assertEquals(List.of("piece 0-31", "abandoned"), receiver.events);
  }

  @Test
  void aLeaderThatPadsInsideABatchCausesAGapOnlyIfItsPaddingWasDelivered() {
    List<byte[]> shreds = shred(List.of(batch(2), batch(2), batch(1)));
    shreds.get(SET_SHREDS - 1)[ShredLayout.FLAGS_OFFSET] = 0;

    var inOrder = new Receiver();
    shreds.subList(0, 64).forEach(shred -> inOrder.receive(List.of(shred)));
    assertEquals(List.of(0), List.copyOf(inOrder.entries.keySet()));
    assertEquals("batch 0-63", inOrder.events.getLast());

    var misled = new Receiver();
    misled.receive(shreds.subList(0, SET_SHREDS - 1));
    misled.receive(shreds.subList(SET_SHREDS, 40));
    misled.receive(shreds);
    assertEquals(
        List.of("piece 0-31", "piece 32-63", "abandoned", "gap UNREADABLE"), misled.events);
  }

  /// Sends a block's data shreds with random delays, losses and copies, and then the lost ones.
  private static void check(List<byte[]> shreds, Random random) {
    List<Batch> batches = split(shreds);
    double loss = random.nextInt(3) * random.nextDouble(0.2);
    int jitter = 1 << random.nextInt(9);
    var arrivals = new TreeMap<Double, Integer>();
    for (int index = 0; index < shreds.size(); index++) {
      boolean isLost = random.nextDouble() < (index % SET_SHREDS == SET_SHREDS - 1 ? 0.5 : loss);
      for (int copies = random.nextInt(1, 3); copies > 0; copies--) {
        arrivals.put(index + random.nextDouble(jitter) + (isLost ? 1_000 : 0), index);
      }
    }
    var receiver = new Receiver();
    var present = new BitSet();
    while (!arrivals.isEmpty()) {
      List<byte[]> burst = new ArrayList<>();
      do {
        int index = arrivals.pollFirstEntry().getValue();
        present.set(index);
        burst.add(shreds.get(index));
      } while (!arrivals.isEmpty() && random.nextInt(3) == 0);
      receiver.receive(burst);
      Map<Integer, List<Entry>> proved = proved(batches, shreds, present);
      assertEquals(sizes(proved), sizes(receiver.entries), () -> "with the shreds " + present);
    }
    assertEquals(proved(batches, shreds, present), receiver.entries);
    assertTrue(receiver.events.stream().noneMatch("abandoned"::equals));
  }

  private static Map<Integer, Integer> sizes(Map<Integer, List<Entry>> batches) {
    return batches.entrySet().stream()
        .collect(Collectors.toMap(Map.Entry::getKey, batch -> batch.getValue().size()));
  }

  /// Returns the entries that must have been delivered, by the first shred of their batch.
  private static Map<Integer, List<Entry>> proved(
      List<Batch> batches, List<byte[]> shreds, BitSet present) {
    Map<Integer, List<Entry>> proved = new TreeMap<>();
    boolean isPreviousRead = false;
    for (Batch batch : batches) {
      int first = batch.first();
      boolean isStartProved =
          first == 0
              || present.get(first - 1)
              || (!view(shreds.get(first)).isResigned()
                  && (isPreviousRead
                      || IntStream.range(first - SET_SHREDS, first)
                          .anyMatch(index -> present.get(index) && isShort(shreds.get(index)))));
      boolean isWhole =
          (first == 0 || present.get(first - 1)) && present.nextClearBit(first) > batch.last();
      boolean hasEntryCount = view(shreds.get(first)).payloadBytes() >= Long.BYTES;
      int end = isWhole || (isStartProved && hasEntryCount) ? present.nextClearBit(first) : first;
      int count = (int) batch.entryEnds().stream().filter(index -> index < end).count();
      if (count > 0) {
        proved.put(first, batch.entries().subList(0, count));
      }
      isPreviousRead =
          count > 0
              && count == batch.entries().size()
              && batch.entryEnds().getLast() > batch.last() - SET_SHREDS;
    }
    return proved;
  }

  private static boolean isShort(byte[] shred) {
    return view(shred).size() < view(shred).bodyEnd();
  }

  private static List<Batch> split(List<byte[]> shreds) {
    List<Batch> batches = new ArrayList<>();
    var payload = new ByteArrayOutputStream();
    var shredAtOffset = new TreeMap<Integer, Integer>();
    int first = 0;
    for (byte[] shred : shreds) {
      ShredView view = view(shred);
      shredAtOffset.put(payload.size(), view.index());
      payload.write(shred, DATA_HEADER_BYTES, view.payloadBytes());
      if (view.isDataComplete()) {
        var reader = new EntryBatchReader();
        var _ = reader.wrap(payload.toByteArray(), 0, payload.size());
        List<Entry> entries = EntryBatches.copy(reader);
        List<Integer> entryEnds = new ArrayList<>();
        int offset = Long.BYTES;
        for (Entry entry : entries) {
          offset += EntryBatches.serialize(List.of(entry)).length - Long.BYTES;
          entryEnds.add(shredAtOffset.lowerEntry(offset).getValue());
        }
        batches.add(new Batch(first, view.index(), entries, entryEnds));
        first = view.index() + 1;
        payload.reset();
        shredAtOffset.clear();
      }
    }
    return batches;
  }

  /// A batch of up to three FEC sets. Every later set begins inside a transaction, whose data there
  /// is a valid batch of linked entries. Some batches are filled with zeros, as Firedancer's are.
  private static byte[] randomBatch(Random random, boolean isLastInSlot) {
    int bytes = random.nextInt(100, 3 * SET_BYTES);
    int length = random.nextBoolean() ? bytes : Math.ceilDiv(bytes, SET_BYTES) * SET_BYTES;
    bytes = random.nextBoolean() ? bytes : length;
    int unresigned = isLastInSlot ? length - RESIGNED_SET_BYTES : length;
    List<Integer> setStarts =
        Stream.of(SET_BYTES, 2 * SET_BYTES, unresigned)
            .filter(start -> start > 0 && start <= unresigned)
            .toList();
    var chain = new EntryChain(Hash.ZERO);
    byte[] imitation =
        EntryBatches.serialize(
            List.of(chain.record(1, List.of(transaction(new byte[1]))), chain.tick(1)));
    int overhead = EntryBatches.serialize(List.of(entry(chain, new byte[200]))).length - 208;
    List<Entry> entries = new ArrayList<>(List.of(chain.tick(1)));
    for (int offset = Long.BYTES + 48; bytes - offset >= overhead + 200; ) {
      byte[] data = new byte[Math.min(random.nextInt(200, 1_000), bytes - offset - overhead)];
      random.nextBytes(data);
      for (int start : setStarts) {
        int at = start - (offset + overhead);
        if (at >= 0 && at + imitation.length <= data.length) {
          System.arraycopy(imitation, 0, data, at, imitation.length);
        }
      }
      entries.add(entry(chain, data));
      offset += overhead + data.length;
    }
    return Arrays.copyOf(EntryBatches.serialize(entries), length);
  }

  /// A batch with entries of about 900 bytes.
  private static byte[] batch(int entries) {
    var chain = new EntryChain(Hash.ZERO);
    return EntryBatches.serialize(
        Stream.generate(() -> entry(chain, new byte[700])).limit(entries).toList());
  }

  private static Entry entry(EntryChain chain, byte[] data) {
    return chain.record(1, List.of(transaction(data)));
  }

  /// A transaction that ends with `data`.
  private static Transaction transaction(byte[] data) {
    return new Transaction(
        List.of(Signature.of(new byte[Signature.LENGTH])),
        new Message(
            TransactionView.LEGACY,
            1,
            0,
            0,
            List.of(Pubkey.ZERO),
            Hash.ZERO,
            List.of(new CompiledInstruction(0, Octets.of(), Octets.of(data))),
            List.of(),
            TransactionConfig.NONE));
  }

  /// Returns the data shreds of a block. Its last FEC set is resigned.
  private static List<byte[]> shred(List<byte[]> batches) {
    List<byte[]> shreds = new ArrayList<>();
    var shredder = new Shredder((_, _, _, _, _) -> {}, 1);
    shredder.startSlot(SLOT, SLOT - 1, Hash.ZERO.bytes());
    for (int i = 0; i < batches.size(); i++) {
      shredder.shred(
          batches.get(i),
          0,
          batches.get(i).length,
          0,
          i == batches.size() - 1,
          (bytes, offset, length) ->
              shreds.add(Arrays.copyOfRange(bytes, offset, offset + length)));
    }
    shreds.removeIf(shred -> !view(shred).isData());
    return shreds;
  }

  private static ShredView view(byte[] shred) {
    var view = new ShredView();
    var _ = view.parse(shred, 0, shred.length);
    return view;
  }
}
