package org.vexor.turbine.block;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.vexor.solana.Hash;
import org.vexor.solana.entry.Entry;
import org.vexor.solana.entry.EntryBatches;
import org.vexor.solana.entry.EntryChain;
import org.vexor.turbine.fec.Roots;
import org.vexor.turbine.fec.SetMaker;
import org.vexor.turbine.fec.ShredFate;
import org.vexor.turbine.shred.ShredView;

/// A block for tests that holds only ticks, which are entries without transactions. It has one to
/// three batches, each of which takes one to three FEC sets.
final class SyntheticBlock {
  static final int VERSION = 7;

  final long slot;
  final List<byte[]> shreds;
  final Hash lastHash;

  SyntheticBlock(long slot, Hash parentLastHash, long seed) {
    this.slot = slot;
    Random random = new Random(seed);
    EntryChain chain = new EntryChain(parentLastHash);
    List<byte[]> batches = new ArrayList<>();
    int batchCount = 1 + random.nextInt(3);
    for (int batch = 0; batch < batchCount; batch++) {
      List<Entry> entries = new ArrayList<>();
      int entryCount = 1 + random.nextInt(2 * 32 * 900 / 48);
      for (int i = 0; i < entryCount; i++) {
        entries.add(chain.tick(1 + random.nextInt(3)));
      }
      batches.add(EntryBatches.serialize(entries));
    }
    shreds = new SetMaker(slot, VERSION, slot == 0 ? 0 : 1).block(batches);
    lastHash = chain.current();
  }

  /// Returns the shreds in random order, with up to 32 of each FEC set's 64 removed, so that the
  /// set is still recoverable, and with some of the others duplicated.
  List<byte[]> damaged(Random random) {
    List<byte[]> damaged = new ArrayList<>();
    for (int set = 0; set < shreds.size() / 64; set++) {
      List<byte[]> remaining = new ArrayList<>(shreds.subList(64 * set, 64 * set + 64));
      Collections.shuffle(remaining, random);
      remaining.subList(0, random.nextInt(33)).clear();
      damaged.addAll(remaining);
      damaged.addAll(remaining.subList(0, random.nextInt(remaining.size())));
    }
    Collections.shuffle(damaged, random);
    return damaged;
  }

  static ShredFate offer(BlockAssembler assembler, byte[] shred) {
    ShredView view = new ShredView();
    view.parse(shred, 0, shred.length);
    return assembler.offer(view, Roots.of(view), 0);
  }

  static ShredFate offer(CaptureAssembler assembler, byte[] shred) {
    ShredView view = new ShredView();
    view.parse(shred, 0, shred.length);
    return assembler.offer(view, Roots.of(view));
  }

  static List<BlockSummary> decodeCapture(List<byte[]> shreds) {
    List<BlockSummary> blocks = new ArrayList<>();
    var assembler = new CaptureAssembler(blocks::add);
    shreds.forEach(shred -> offer(assembler, shred));
    assembler.finish();
    return blocks;
  }
}
