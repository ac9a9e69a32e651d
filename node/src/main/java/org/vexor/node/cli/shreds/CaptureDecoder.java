package org.vexor.node.cli.shreds;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.vexor.solana.Hash;
import org.vexor.solana.Signature;
import org.vexor.turbine.block.AssemblerOptions;
import org.vexor.turbine.block.BlockAssembler;
import org.vexor.turbine.block.BlockChecks;
import org.vexor.turbine.block.BlockListener;
import org.vexor.turbine.block.BlockSummary;
import org.vexor.turbine.fec.ShredFate;
import org.vexor.turbine.fec.ShredSink;
import org.vexor.turbine.merkle.MerkleHasher;
import org.vexor.turbine.shred.ShredRefusal;
import org.vexor.turbine.shred.ShredView;

/// Reassembles the blocks of one shred capture. An instance cannot be reused for another capture.
/// Not thread-safe.
public final class CaptureDecoder {
  private final Optional<LeaderCheck> leaderCheck;
  private final BlockAssembler assembler;
  private final List<BlockSummary> blocks = new ArrayList<>();
  private final Map<ShredRefusal, Integer> refused = new EnumMap<>(ShredRefusal.class);
  private final Map<Long, Integer> badSignatures = new TreeMap<>();
  private final Map<ShredFate, Integer> outcomes = new EnumMap<>(ShredFate.class);
  private final MerkleHasher hasher = new MerkleHasher();
  private final ShredView shred = new ShredView();
  private final byte[] root = new byte[Hash.LENGTH];
  private int datagramCount;

  /// Creates a decoder.
  ///
  /// @param leaderCheck verifies shred signatures; if empty, they are not verified
  public CaptureDecoder(BlockChecks checks, Optional<LeaderCheck> leaderCheck) {
    this.leaderCheck = leaderCheck;
    assembler =
        new BlockAssembler(
            AssemblerOptions.offline(checks), System::nanoTime, collector(), ShredSink.NONE);
  }

  private BlockListener collector() {
    return new BlockListener() {
      @Override
      public void finished(BlockSummary block) {
        blocks.add(block);
      }

      @Override
      public void abandoned(BlockSummary partial, AbandonReason reason) {
        blocks.add(partial);
      }
    };
  }

  /// Decodes a whole capture.
  public Decoded decode(List<byte[]> datagrams) {
    datagrams.forEach(this::add);
    return finish();
  }

  /// Ends the capture and returns the result, which includes incomplete blocks.
  public Decoded finish() {
    assembler.finish();
    return new Decoded(
        blocks.stream()
            .sorted(Comparator.comparingLong(BlockSummary::slot))
            .map(this::toDecodedBlock)
            .toList(),
        datagramCount,
        refused,
        outcomes.getOrDefault(ShredFate.LEGACY, 0),
        countDropsWithoutBlock());
  }

  /// Adds the next datagram.
  public void add(byte[] datagram) {
    datagramCount++;
    ShredRefusal refusal = shred.parse(datagram, 0, datagram.length);
    if (refusal != ShredRefusal.NONE) {
      refused.merge(refusal, 1, Integer::sum);
      return;
    }
    if (!shred.isLegacy()) {
      hasher.root(shred, root, 0);
      if (!isSigned()) {
        badSignatures.merge(shred.slot(), 1, Integer::sum);
        return;
      }
    }
    outcomes.merge(assembler.offer(shred, root, 0), 1, Integer::sum);
  }

  /// Whether the current shred has a valid leader signature; always true if no leader is
  /// configured.
  private boolean isSigned() {
    return leaderCheck
        .map(
            check ->
                check.isSignedByLeader(Hash.of(root), Signature.of(shred.bytes(), shred.base())))
        .orElse(true);
  }

  private DecodedBlock toDecodedBlock(BlockSummary block) {
    return new DecodedBlock(
        block, leaderCheck.map(LeaderCheck::leader), badSignatures.getOrDefault(block.slot(), 0));
  }

  /// Counts, by reason, the dropped shreds that are not included in any block's own counts. This
  /// removes the blocks' slots from [#badSignatures], so it must be called after [#toDecodedBlock].
  private Map<String, Integer> countDropsWithoutBlock() {
    var remaining = new TreeMap<String, Integer>();
    outcomes.forEach(
        (outcome, count) -> {
          if (outcome.isDropped() && outcome != ShredFate.LEGACY) {
            remaining.put(DecodedBlock.name(outcome), count);
          }
        });
    for (BlockSummary block : blocks) {
      block
          .rejected()
          .forEach(
              (outcome, count) ->
                  remaining.merge(DecodedBlock.name(outcome), -count, Integer::sum));
      badSignatures.remove(block.slot());
    }
    badSignatures
        .values()
        .forEach(count -> remaining.merge(DecodedBlock.BAD_SIGNATURE, count, Integer::sum));
    remaining.values().removeIf(count -> count <= 0);
    return remaining;
  }
}
