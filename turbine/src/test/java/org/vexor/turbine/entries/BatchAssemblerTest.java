package org.vexor.turbine.entries;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.solana.Hash;
import org.vexor.solana.certificate.BlockRef;
import org.vexor.turbine.ShredFixtures;
import org.vexor.turbine.shred.ShredLayout;
import org.vexor.turbine.shred.ShredView;
import org.vexor.turbine.store.ChainEntry;

/// Streams a block whose incomplete batches exceed the memory limit.
final class BatchAssemblerTest {
  /// The data shreds of the fixture's largest block, in order.
  private final List<byte[]> block;

  private final long slot;
  private final long largestBatchBytes;
  private final List<String> events = new ArrayList<>();

  BatchAssemblerTest() {
    var slots = new TreeMap<Long, TreeMap<Integer, byte[]>>();
    for (byte[] bytes : ShredFixtures.datagrams("alpenglow/alpenglow.shreds.gz")) {
      ShredView shred = view(bytes);
      if (shred.isData()) {
        slots.computeIfAbsent(shred.slot(), _ -> new TreeMap<>()).put(shred.index(), bytes);
      }
    }
    block = List.copyOf(Collections.max(slots.values(), (a, b) -> a.size() - b.size()).values());
    slot = view(block.getFirst()).slot();
    int largest = 0;
    int first = 0;
    for (int index = 0; index < block.size(); index++) {
      largest = Math.max(largest, index - first + 1);
      first = view(block.get(index)).isDataComplete() ? index + 1 : first;
    }
    largestBatchBytes = (long) largest * ShredLayout.MAX_SHRED_BYTES;
  }

  private static ShredView view(byte[] bytes) {
    var view = new ShredView();
    var _ = view.parse(bytes, 0, bytes.length);
    return view;
  }

  private BatchAssembler slots(boolean hasStore, long maxHeldBytes) {
    var blocks = new LiveBlocks(this::record, _ -> {}, () -> Long.MAX_VALUE, Long.MAX_VALUE);
    EntryStream.Store store = _ -> CompletableFuture.completedFuture(block);
    return new BatchAssembler(
        blocks, hasStore ? Optional.of(store) : Optional.empty(), () -> {}, maxHeldBytes);
  }

  private void record(StreamEvent event) {
    switch (event) {
      case StreamEvent.Batch batch when batch.isFirstEvent() ->
          events.add("batch " + batch.firstShred() + " " + Arrays.hashCode(batch.bytes()));
      case StreamEvent.Completed _ -> events.add("finished");
      case StreamEvent.Dead _ -> events.add("abandoned");
      case StreamEvent.Gap gap -> events.add("gap " + gap.gap().reason().label());
      default -> {}
    }
  }

  /// Adds the shreds, in order for seed 0, and returns the sorted events.
  private List<String> stream(BatchAssembler slots, int seed) {
    events.clear();
    List<byte[]> shreds = new ArrayList<>(block);
    if (seed != 0) {
      Collections.shuffle(shreds, new Random(seed));
    }
    shreds.forEach(shred -> slots.add(view(shred), 0));
    slots.finish(slot, block.size() - 1, Optional.empty());
    assertFalse(slots.isWaiting());
    return events.stream().sorted().toList();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3})
  void aBlockBeyondTheLimitIsCompletedFromTheStore(int seed) {
    List<String> expected = stream(slots(false, Long.MAX_VALUE), 0);
    assertTrue(expected.size() > 1 && expected.contains("finished"), expected::toString);
    assertEquals(expected, stream(slots(true, largestBatchBytes / 2), seed));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void evictionsAreCounted(boolean hasStore) {
    BatchAssembler unlimited = slots(hasStore, Long.MAX_VALUE);
    BatchAssembler limited = slots(hasStore, largestBatchBytes / 2);
    var _ = stream(unlimited, 0);
    var _ = stream(limited, 0);
    assertEquals(0, unlimited.evictions());
    assertTrue(limited.evictions() > 0);
  }

  @Test
  void aFinalizedBlockBeyondTheLimitIsReadFromTheStore() {
    List<String> expected = stream(slots(false, Long.MAX_VALUE), 0);
    events.clear();
    BatchAssembler slots = slots(true, largestBatchBytes / 2);
    slots.finalized(new ChainEntry.Block(new BlockRef(slot, Hash.ZERO), slot - 1));
    assertFalse(slots.isWaiting());
    assertEquals(expected, events.stream().sorted().toList());
  }

  @Test
  void aBlockIsAGapWithoutAStoreOrIfOneBatchExceedsTwiceTheLimit() {
    assertTrue(stream(slots(false, largestBatchBytes / 2), 0).contains("gap overloaded"));
    assertTrue(stream(slots(true, largestBatchBytes / 3), 0).contains("gap overloaded"));
  }
}
