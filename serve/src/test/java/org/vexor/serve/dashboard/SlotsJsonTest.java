package org.vexor.serve.dashboard;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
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
  /// Slot 9 was never received, so nothing is known about slot 8.
  @Test
  void onlyTheAncestorsOfTheFinalizedBlockAreFinalized() {
    var assembler =
        new BlockAssembler(
            AssemblerOptions.live(BlockChecks.NONE),
            () -> 0,
            new NodeListener() {},
            ShredSink.NONE);
    var view = new ShredView();
    byte[] root = new byte[32];
    Stream.of(
            TestBlock.of(8, 7).shreds(),
            TestBlock.of(10, 9).shreds(),
            TestBlock.of(11, 10).shreds(),
            TestBlock.aborted(12, 11),
            TestBlock.of(13, 10).shreds(),
            TestBlock.of(14, 13).shreds())
        .flatMap(List::stream)
        .forEach(
            shred -> {
              view.parse(shred, 0, shred.length);
              new MerkleHasher().root(view, root, 0);
              assembler.offer(view, root, 0);
            });
    var json = new SlotsJson(assembler.progress(), () -> 13, (_, _) -> false).get();
    assertEquals(
        List.of("", "finalized", "skipped", "aborted", "finalized", ""),
        json.get("slots").valueStream().map(slot -> slot.get(6).asText()).toList());
  }
}
