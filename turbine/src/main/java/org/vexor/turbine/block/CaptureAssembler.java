package org.vexor.turbine.block;

import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.vexor.solana.Hash;
import org.vexor.turbine.block.BlockSummary.Content;
import org.vexor.turbine.block.ParallelDecoder.Decoded;
import org.vexor.turbine.fec.FecSets;
import org.vexor.turbine.fec.ShredFate;
import org.vexor.turbine.fec.ShredSink;
import org.vexor.turbine.shred.ShredView;

/// Reassembles and verifies the blocks of a capture of any size, order and FEC set geometry, in
/// bounded memory and on all cores. Not thread-safe.
///
/// A block is decoded as soon as it is complete, which frees its shreds. Its slot stays open, so
/// that later shreds are counted and its parent may follow it. Slots are closed and reported in
/// ascending order, by [#finish] or when a limit is reached.
public final class CaptureAssembler {
  /// About 15 minutes of mainnet.
  private static final int MAX_SLOTS = 4_096;

  /// The heap that a decoding thread needs for a large block and its key cache.
  private static final long THREAD_BYTES = 64 << 20;

  /// The heap that records the shreds of one FEC set after they are freed.
  private static final int SEALED_SET_BYTES = 800;

  private final FecSets sets =
      new FecSets(FecSets.Geometry.ANY, FecSets.CodeRebuild.WITH_MISSING_DATA, ShredSink.NONE);
  private final Summarizer summarizer = Summarizer.ofOutlines();
  private final ClosedSlots closed = new ClosedSlots();

  /// In the order of their first shreds.
  private final Map<Long, SlotAssembler> open = new LinkedHashMap<>();

  private final Map<Long, CompletableFuture<Decoded>> decoded = new HashMap<>();
  private final ParallelDecoder decoder;
  private final int maxSlots;
  private final long maxBytes;
  private final Consumer<BlockSummary> blocks;
  private long sealedSets;

  /// Creates an assembler that applies [BlockChecks#all]. Its shreds take at most 1 GiB or a third
  /// of the heap, whichever is less.
  ///
  /// @param blocks receives each complete or partial block, within this class's methods
  public CaptureAssembler(Consumer<BlockSummary> blocks) {
    this(
        BlockChecks::all,
        MAX_SLOTS,
        Math.min(Runtime.getRuntime().maxMemory() / 3, 1L << 30),
        blocks);
  }

  CaptureAssembler(
      Supplier<BlockChecks> checks, int maxSlots, long maxBytes, Consumer<BlockSummary> blocks) {
    Runtime runtime = Runtime.getRuntime();
    int threads = Math.clamp(runtime.maxMemory() / THREAD_BYTES, 1, runtime.availableProcessors());
    decoder = new ParallelDecoder(checks, threads);
    this.maxSlots = maxSlots;
    this.maxBytes = maxBytes;
    this.blocks = blocks;
    closed.retainFrom(0); // so that a repeated part of the capture is not reported again
  }

  /// Adds a parsed shred, which is not retained, and returns the outcome.
  ///
  /// @param root the shred's Merkle root; ignored for a legacy shred
  public ShredFate offer(ShredView shred, byte[] root) {
    SlotAssembler slot = open.get(shred.slot());
    boolean isNew = slot == null;
    if (slot == null) {
      if (closed.fateOf(shred.slot()) != ShredFate.KEPT) {
        return closed.fateOf(shred.slot());
      }
      slot = new SlotAssembler(sets, shred.slot(), () -> 0);
    }
    ShredFate fate = slot.offer(shred, root, 0, BlockAssembler.NO_LEAF);
    if (fate != ShredFate.KEPT) {
      return fate;
    }
    if (isNew) {
      open.put(slot.slot(), slot);
    }
    if (slot.isComplete()) {
      decode(slot);
    }
    while (open.size() > maxSlots || heldBytes() > maxBytes) {
      close(nextToClose());
    }
    return fate;
  }

  private void decode(SlotAssembler slot) {
    if (!decoded.containsKey(slot.slot())) {
      decoded.put(slot.slot(), decoder.submit(slot));
      sealedSets += slot.seal();
    }
  }

  /// Returns the lowest slot in the older half, which spares the current slots of a capture that
  /// has jumped back.
  private SlotAssembler nextToClose() {
    return open.values().stream()
        .limit(Math.ceilDiv(open.size(), 2))
        .min(Comparator.comparingLong(SlotAssembler::slot))
        .orElseThrow();
  }

  /// Ends the capture by decoding the incomplete blocks, and calls `onProgress` for each.
  public void decodeIncomplete(Runnable onProgress) {
    for (SlotAssembler slot : open.values()) {
      if (!decoded.containsKey(slot.slot())) {
        decode(slot);
        onProgress.run();
      }
    }
  }

  /// Ends the capture, and reports the remaining blocks.
  public void finish() {
    decodeIncomplete(() -> {});
    open.values().stream()
        .sorted(Comparator.comparingLong(SlotAssembler::slot))
        .toList()
        .forEach(this::close);
  }

  private void close(SlotAssembler slot) {
    decode(slot);
    Decoded result = Objects.requireNonNull(decoded.remove(slot.slot())).join();
    Content content = result.content();
    Optional<Hash> parentLastHash = Summarizer.parentLastHash(slot, content.components(), closed);
    if (parentLastHash.isPresent() && result.link().isPresent()) {
      content = result.link().get().verify(parentLastHash.get(), content);
    }
    BlockSummary block = summarizer.summarize(slot, content, result.batches());
    open.remove(slot.slot());
    sealedSets -= slot.sealedSets();
    slot.releaseShreds();
    closed.close(
        slot.slot(), block.complete(), content.lastEntryHash(), block.blockId().orElse(Hash.ZERO));
    blocks.accept(block);
  }

  long heldBytes() {
    return sets.heldBytes() + sealedSets * SEALED_SET_BYTES;
  }
}
