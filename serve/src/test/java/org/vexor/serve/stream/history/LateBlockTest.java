package org.vexor.serve.stream.history;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.serve.stream.TestBlock;

/// Tests a block that completes after the finalized chain has begun with its child.
final class LateBlockTest {
  /// A dead fork that skips the block keeps the consumer from getting a gap for it.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void isDeliveredUnlessAGapHasReplacedIt(boolean hasDeadFork, @TempDir Path directory)
      throws Exception {
    try (var rig = new FeedRig(directory, false, 1 << 20, 1 << 20)) {
      var consumer = rig.start(100, false);
      TestBlock late = TestBlock.of(100, 99);
      rig.begin(late);
      if (hasDeadFork) {
        rig.receive(101, 99);
        rig.run(() -> rig.history.live().abandoned(101));
      }
      rig.finalizeBlock(rig.receive(102, 100));
      rig.complete(late);
      rig.tick(1);
      assertEquals(hasDeadFork, consumer.trace().contains("C100"), consumer.trace());
    }
  }
}
