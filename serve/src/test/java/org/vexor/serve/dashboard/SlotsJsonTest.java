package org.vexor.serve.dashboard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.vexor.runtime.NodeListener;
import org.vexor.serve.stream.TestBlock;
import org.vexor.turbine.block.AssemblerOptions;
import org.vexor.turbine.block.BlockAssembler;
import org.vexor.turbine.block.BlockChecks;
import org.vexor.turbine.fec.ShredSink;
import org.vexor.turbine.merkle.MerkleHasher;
import org.vexor.turbine.shred.ShredView;

final class SlotsJsonTest {
  private final BlockAssembler assembler =
      new BlockAssembler(
          AssemblerOptions.live(BlockChecks.NONE), () -> 0, new NodeListener() {}, ShredSink.NONE);
  private long nowNs;
  private final SlotsJson slots =
      new SlotsJson(assembler.progress(), () -> 13, (_, _) -> false, () -> nowNs);

  private void receive(List<byte[]> shreds) {
    var view = new ShredView();
    byte[] root = new byte[32];
    for (byte[] shred : shreds) {
      view.parse(shred, 0, shred.length);
      new MerkleHasher().root(view, root, 0);
      assembler.offer(view, root, 0);
    }
  }

  /// Slot 9 was never received, so nothing is known about slot 8.
  @Test
  void onlyTheAncestorsOfTheFinalizedBlockAreFinalized() {
    Stream.of(
            TestBlock.of(8, 7).shreds(),
            TestBlock.of(10, 9).shreds(),
            TestBlock.of(11, 10).shreds(),
            TestBlock.aborted(12, 11),
            TestBlock.of(13, 10).shreds(),
            TestBlock.of(14, 13).shreds())
        .forEach(this::receive);
    assertEquals(
        List.of("", "finalized", "skipped", "aborted", "finalized", ""),
        slots.get().get("slots").valueStream().map(slot -> slot.get(6).asText()).toList());
  }

  @Test
  void listsSkippedSlotsOfWhichNoShredArrived() {
    receive(TestBlock.of(10, 9).shreds());
    receive(TestBlock.of(13, 10).shreds());
    receive(TestBlock.of(16, 13).shreds());
    assertEquals("[11,12]", slots.get().get("skipped").toString());
  }

  @Test
  void isStaleWhileNoNewSlotAppears() {
    nowNs += TimeUnit.MINUTES.toNanos(1);
    assertFalse(slots.get().has("staleSeconds"));
    receive(TestBlock.of(13, 12).shreds());
    assertFalse(slots.get().has("staleSeconds"));
    nowNs += TimeUnit.SECONDS.toNanos(9);
    assertFalse(slots.get().has("staleSeconds"));
    nowNs += TimeUnit.SECONDS.toNanos(51);
    assertEquals(60, slots.get().path("staleSeconds").asLong());
    receive(TestBlock.of(14, 13).shreds());
    assertFalse(slots.get().has("staleSeconds"));
  }
}
