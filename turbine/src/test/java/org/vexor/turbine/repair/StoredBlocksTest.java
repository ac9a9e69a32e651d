package org.vexor.turbine.repair;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.OptionalInt;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.vexor.turbine.store.ShredStore;
import org.vexor.turbine.store.StoreOptions;
import org.vexor.turbine.store.StoreRecorder;
import org.vexor.turbine.store.TestBlock;

/// Tests the lookup limit, and that the cache follows changes that keep a slot's shred count.
final class StoredBlocksTest {
  private final TestBlock first = TestBlock.of(100, 99, 0);
  private final TestBlock second = TestBlock.of(100, 99, 1);
  @TempDir private Path directory;
  private StoreRecorder recorder;
  private StoredBlocks blocks;
  private long nowNs;
  private int shed;

  @BeforeEach
  void open() throws IOException {
    var store = ShredStore.open(directory, StoreOptions.ofBytes(1 << 30), OptionalInt.of(7));
    recorder = new StoreRecorder(store, () -> nowNs += 1_000_000_000, () -> 1L << 62);
    blocks = new StoredBlocks(store.content(), () -> nowNs, () -> shed++);
  }

  @AfterEach
  void close() {
    recorder.onClose();
  }

  private void assertServes(TestBlock block) {
    assertEquals(
        block.entry().block(),
        blocks.of(100, false).orElseThrow().identity().orElseThrow().block());
  }

  @Test
  void theFinalizedBlockReplacesACachedLosingOne() {
    first.store(recorder);
    second.store(recorder);
    assertServes(second);
    recorder.finalized(first.entry());
    recorder.doWork();
    assertServes(first);
  }

  @Test
  void unstakedRequestsForPurgedSlotsDoNotStarveAStakedPeer() {
    first.store(recorder);
    TestBlock.of(5_000, 4_999, 0).store(recorder);
    for (int i = 0; i < 1_001; i++) {
      assertTrue(blocks.of(50, false).isEmpty());
    }
    assertTrue(blocks.of(100, true).isPresent());
    assertEquals(1, shed);
  }

  @Test
  void nothingCachedIsServedAfterTheLedgerIsMovedAside() throws IOException {
    first.store(recorder);
    close();
    open();
    assertServes(first);
    recorder.moveAside("is another cluster's");
    second.store(recorder);
    assertServes(second);
  }
}
