package org.vexor.serve.stream.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.serve.stream.TestBlock;
import org.vexor.turbine.entries.EntryStream;
import org.vexor.turbine.shred.ShredView;

/// Tests for which consumers the verifying thread delivers.
final class LendingTest {
  @ParameterizedTest
  @CsvSource({"16, false, true", "17, false, false", "1, true, false"})
  void onlyFewAndCheapConsumersAreServedWithoutAHandOver(
      int count, boolean isLowPriority, boolean isServed, @TempDir Path directory)
      throws IOException {
    try (var rig = new FeedRig(directory, false, 1 << 20, 1 << 20)) {
      for (int i = 0; i < count; i++) {
        rig.startLive().isLowPriority = isLowPriority;
      }
      rig.tick(1);
      var stream = new EntryStream(rig.history.live(), _ -> {}, rig.lock, Optional.empty());
      byte[] shred = TestBlock.of(5, 4).shreds().getFirst();
      var view = new ShredView();
      view.parse(shred, 0, shred.length);
      stream.accept(view, 0);
      assertEquals(isServed, rig.history.live().isOpen(5));
    }
  }

  /// A consumer that waits for a turn is behind, and gets no pieces until then.
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anOverdueThreadDefersOnlyOrderedConsumers(boolean isOrdered, @TempDir Path directory)
      throws IOException {
    try (var rig = new FeedRig(directory, false, 1 << 20, 1 << 20)) {
      rig.isOrdered = isOrdered;
      FeedRig.Consumer consumer = rig.startLive();
      rig.clockStepNs = 1_000_000;
      var stream = new EntryStream(rig.history.live(), _ -> {}, rig.lock, Optional.empty());
      var view = new ShredView();
      for (byte[] shred : TestBlock.of(5, 4).shreds()) {
        rig.nowNs += 1_000_000_000;
        view.parse(shred, 0, shred.length);
        stream.accept(view, 0);
      }
      int atOnce = consumer.batches;
      rig.run(() -> {});
      assertTrue(consumer.batches > 0);
      assertEquals(isOrdered ? 0 : consumer.batches, atOnce);
    }
  }
}
