package org.vexor.turbine.entries;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.solana.Hash;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.turbine.ShredFixtures;
import org.vexor.turbine.block.AssemblerOptions;
import org.vexor.turbine.block.BlockAssembler;
import org.vexor.turbine.block.BlockChecks;
import org.vexor.turbine.fec.Roots;
import org.vexor.turbine.fec.ShredSink;
import org.vexor.turbine.shred.ShredLayout;
import org.vexor.turbine.shred.ShredView;
import org.vexor.turbine.store.ChainEntry;

/// Streams entries while their slot is arriving, and compares them with Agave's results for the
/// same blocks.
final class EntryStreamTest {
  private final Recorder recorder = new Recorder();
  private final EntryStream stream =
      new EntryStream(recorder.newBlocks(), work -> {}, heldLock(), Optional.empty());
  private final BlockAssembler assembler =
      new BlockAssembler(
          AssemblerOptions.live(new BlockChecks(false, 0, Optional.empty())),
          () -> 0,
          stream,
          ShredSink.NONE,
          stream);

  /// Records the batches of each slot, and discards them when the stream says so, as a client
  /// would.
  private static final class Recorder {
    final Map<Long, TreeMap<Integer, byte[]>> batchesBySlot = new HashMap<>();
    final Map<Long, Optional<Hash>> finished = new HashMap<>();
    final List<Long> abandoned = new ArrayList<>();

    LiveBlocks newBlocks() {
      return new LiveBlocks(this::record, _ -> {}, () -> Long.MAX_VALUE, Long.MAX_VALUE);
    }

    private void record(StreamEvent event) {
      long slot = event.slot();
      switch (event) {
        case StreamEvent.Batch batch when batch.isFirstEvent() -> {
          byte[] entries = Arrays.copyOfRange(batch.bytes(), Long.BYTES, batch.bytes().length);
          assertNull(batches(slot).put(batch.firstShred(), entries));
        }
        case StreamEvent.ParentUpdated update -> batches(slot).headMap(update.firstShred()).clear();
        case StreamEvent.Completed block -> assertNull(finished.put(slot, block.id()));
        case StreamEvent.Dead _ -> {
          abandoned.add(slot);
          batchesBySlot.remove(slot);
        }
        default -> {}
      }
    }

    private NavigableMap<Integer, byte[]> batches(long slot) {
      return batchesBySlot.computeIfAbsent(slot, _ -> new TreeMap<>());
    }
  }

  private void offer(byte[] shred) {
    ShredView view = new ShredView();
    view.parse(shred, 0, shred.length);
    var _ = assembler.offer(view, Roots.of(view), 0);
  }

  private static void accept(EntryStream stream, byte[] shred) {
    var view = new ShredView();
    view.parse(shred, 0, shred.length);
    stream.accept(view, 0);
    stream.flush();
  }

  /// Makes every shred pass through the ring.
  private static StreamLock heldLock() {
    var lock = new StreamLock(() -> 0);
    lock.lock();
    return lock;
  }

  @ParameterizedTest
  @CsvSource({
    "alpenglow/alpenglow, 1",
    "alpenglow/update-parent, 0",
    "alpenglow/update-parent, 1",
    "alpenglow/update-parent, 2",
    "alpenglow/tower, 1"
  })
  void theBatchesThatAreNotVoidFormTheBlock(String name, long seed)
      throws NoSuchAlgorithmException {
    List<byte[]> shreds = new ArrayList<>(ShredFixtures.datagrams(name + ".shreds.gz"));
    if (seed != 0) {
      Collections.shuffle(shreds, new Random(seed));
    }
    for (byte[] shred : shreds) {
      offer(shred);
      stream.doWork();
    }
    while (stream.doWork() > 0) {}
    int blocks = 0;
    for (JsonNode block : ShredFixtures.json(name + ".json")) {
      if (!block.has("event")) {
        blocks++;
        long slot = block.get("slot").longValue();
        MessageDigest digest = MessageDigest.getInstance("SHA-256");
        recorder.batchesBySlot.getOrDefault(slot, new TreeMap<>()).values().forEach(digest::update);
        assertEquals(
            block.get("live_entries_sha256").textValue(),
            HexFormat.of().formatHex(digest.digest()));
        assertEquals(
            block.get("block_id").textValue(),
            recorder.finished.getOrDefault(slot, Optional.empty()).orElseThrow().toString());
      }
    }
    assertEquals(blocks, recorder.finished.size());
    assertEquals(List.of(), recorder.abandoned);
  }

  @Test
  void aBatchIsDeliveredEarlyAndRetractedWithItsBlock() {
    List<byte[]> shreds = ShredFixtures.datagrams("alpenglow/tower.shreds.gz");
    for (int i = 0; recorder.batchesBySlot.isEmpty(); i++) {
      offer(shreds.get(i));
      stream.doWork();
    }
    assertEquals(Map.of(), recorder.finished);
    List<Long> slots = List.copyOf(recorder.batchesBySlot.keySet());
    assembler.finish();
    stream.doWork();
    assertEquals(slots, recorder.abandoned);
    assertEquals(Map.of(), recorder.batchesBySlot);
  }

  @Test
  void aCompleteBlockIsRetractedOnceWhenTheUnverifiedChainSkipsIt() {
    for (byte[] shred : ShredFixtures.datagrams("alpenglow/alpenglow.shreds.gz")) {
      offer(shred);
      stream.doWork();
    }
    long slot = Collections.max(recorder.finished.keySet());
    stream.followUnverified(new ChainEntry.Block(new BlockRef(slot, Hash.ZERO), slot - 1));
    stream.doWork();
    assertEquals(List.of(), recorder.abandoned);

    var skipping = new ChainEntry.Block(new BlockRef(slot + 1, Hash.ZERO), slot - 1);
    stream.followUnverified(skipping);
    stream.doWork();
    assertEquals(List.of(slot), recorder.abandoned);
    stream.follow(skipping);
    stream.doWork();
    assertEquals(List.of(slot), recorder.abandoned);
  }

  @Test
  void aBacklogIsProcessedInBoundedTasks() {
    byte[] shred = ShredFixtures.datagrams("alpenglow/tower.shreds.gz").getFirst();
    ArrayDeque<Runnable> tasks = new ArrayDeque<>();
    var scheduled = new EntryStream(recorder.newBlocks(), tasks::add, heldLock(), Optional.empty());
    for (int i = 0; i < 1_000; i++) {
      accept(scheduled, shred);
    }
    scheduled.follow(new ChainEntry.Block(new BlockRef(1, Hash.ZERO), 0));
    int runs = 0;
    for (; !tasks.isEmpty(); runs++) {
      assertEquals(1, tasks.size());
      tasks.remove().run();
    }
    assertEquals(4, runs);
    assertEquals(0, scheduled.doWork());
  }

  @Test
  void aSlowListenerLosesShredsAndIsNotified() {
    byte[] shred = ShredFixtures.datagrams("alpenglow/tower.shreds.gz").getFirst();
    for (int i = 0; i < 20_000; i++) {
      accept(stream, shred);
    }
    assertTrue(stream.dropped() > 0);
    stream.close();
    assertEquals(1, recorder.abandoned.size());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void reorderedShredsCauseFewWakeUpsAndNoDelay(int seed) {
    List<byte[]> shreds = new ArrayList<>(ShredFixtures.datagrams("alpenglow/alpenglow.shreds.gz"));
    shreds.removeIf(shred -> shred.length != ShredLayout.DATA_SHRED_BYTES);
    Collections.shuffle(shreds, new Random(seed));
    var scheduledRecorder = new Recorder();
    int[] wakeUps = {0};
    var scheduledStream =
        new EntryStream(
            scheduledRecorder.newBlocks(),
            work -> {
              wakeUps[0]++;
              work.run();
            },
            heldLock(),
            Optional.empty());
    for (byte[] shred : shreds) {
      accept(scheduledStream, shred);
      accept(stream, shred);
      stream.doWork();
      recorder.batchesBySlot.forEach(
          (slot, batches) ->
              assertEquals(
                  batches.keySet(),
                  scheduledRecorder.batchesBySlot.getOrDefault(slot, new TreeMap<>()).keySet()));
    }
    assertTrue(wakeUps[0] < shreds.size() / 6, wakeUps[0] + " of " + shreds.size());
  }
}
