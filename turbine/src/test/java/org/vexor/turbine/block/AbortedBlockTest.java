package org.vexor.turbine.block;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.vexor.solana.Hash;
import org.vexor.solana.crypto.Ed25519Signer;
import org.vexor.solana.crypto.Keypair;
import org.vexor.solana.entry.BlockComponent.Footer;
import org.vexor.solana.entry.BlockComponent.GivenUp;
import org.vexor.solana.entry.BlockComponent.Header;
import org.vexor.solana.entry.BlockComponent.UpdateParent;
import org.vexor.solana.entry.EntryChain;
import org.vexor.turbine.block.BlockListener.AbandonReason;
import org.vexor.turbine.fec.ShredSink;
import org.vexor.turbine.shredder.BlockShredder;
import org.vexor.turbine.shredder.ShredOutput;

/// An empty entry batch aborts a block, unless a later `UpdateParent` marker discards it (Agave's
/// `BlockAborted`, and `is_update_parent_recoverable_replay_error` in `dead_slots.rs`).
final class AbortedBlockTest {
  private final Recorder recorder = new Recorder();
  private final List<byte[]> shreds = new ArrayList<>();
  private final ShredOutput output =
      (bytes, offset, length) -> shreds.add(Arrays.copyOfRange(bytes, offset, offset + length));
  private final BlockShredder shredder =
      new BlockShredder(new Ed25519Signer(Keypair.fromSeed(new byte[32]))::sign, 7);

  private BlockAssembler assemble(AssemblerOptions options) {
    var assembler = new BlockAssembler(options, () -> 0, recorder, ShredSink.NONE);
    shreds.forEach(shred -> SyntheticBlock.offer(assembler, shred));
    assembler.finish();
    return assembler;
  }

  @Test
  void isAbandonedWithoutAnIdOrAVerificationError() {
    shredder.begin(12, new Header(11, Hash.ZERO), new byte[32], output);
    shredder.entries(List.of(new EntryChain(Hash.ZERO).tick(1)), output);
    shredder.abort(output);
    BlockAssembler assembler = assemble(AssemblerOptions.live(BlockChecks.NONE));
    assertEquals(List.of(), recorder.finished);
    assertEquals(List.of(AbandonReason.END_OF_INPUT), recorder.reasons);
    for (BlockSummary block :
        List.of(recorder.abandoned.getFirst(), SyntheticBlock.decodeCapture(shreds).getFirst())) {
      assertTrue(block.aborted());
      assertFalse(block.complete());
      assertEquals(Optional.empty(), block.blockId());
      assertEquals(PohResult.UNKNOWN, block.content().poh());
    }
    assertEquals(SlotProgress.State.ABANDONED, assembler.progress().slots().getFirst().state());
    assertTrue(assembler.progress().isAborted(12));
    assertEquals(0, assembler.heldBytes());
  }

  @Test
  void aLaterParentChangeDiscardsTheEmptyBatch() {
    shredder.begin(12, new Header(11, Hash.ZERO), new byte[32], output);
    shredder.marker(new GivenUp(), output);
    shredder.update(new UpdateParent(10, Hash.ZERO), output);
    Hash id =
        shredder.end(new Footer(Hash.ZERO, 1, "vexor"), new EntryChain(Hash.ZERO).tick(1), output);
    BlockAssembler assembler = assemble(AssemblerOptions.live(BlockChecks.NONE));
    assertEquals(Optional.of(id), recorder.finished.getFirst().blockId());
    assertEquals(10, assembler.progress().parentSlot(12));
  }
}
