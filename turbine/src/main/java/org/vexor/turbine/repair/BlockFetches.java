package org.vexor.turbine.repair;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.vexor.solana.certificate.BlockRef;

/// Manages the blocks that are being fetched from repair peers by block ID, and delivers each
/// completed block to the [RepairQueues]. Not thread-safe.
final class BlockFetches {
  private static final int MAX_FETCHES = 12;

  private final RepairQueues repairQueues;
  private final SlotBackoff backoff = new SlotBackoff();
  private final Map<BlockRef, BlockFetch> fetches = new LinkedHashMap<>();
  private final Set<BlockRef> deliveredBlocks = new HashSet<>();
  private List<BlockRef> damagedBlocks = List.of();

  BlockFetches(RepairQueues repairQueues) {
    this.repairQueues = repairQueues;
  }

  /// Sets the blocks to fetch, and cancels the fetches of all others. Fetches start in the given
  /// order, at most [#MAX_FETCHES] at a time.
  ///
  /// @param forReceiver the blocks that the shred receiver needs
  /// @param damaged the blocks whose copy in the ledger is damaged
  void setBlocksToFetch(Set<BlockRef> forReceiver, List<BlockRef> damaged, long nowNs) {
    damagedBlocks = damaged;
    backoff.prune(nowNs);
    Set<BlockRef> requestedBlocks = new LinkedHashSet<>(forReceiver);
    requestedBlocks.addAll(damaged);
    fetches.keySet().retainAll(requestedBlocks);
    deliveredBlocks.retainAll(requestedBlocks);
    for (BlockRef block : requestedBlocks) {
      if (fetches.size() < MAX_FETCHES && !deliveredBlocks.contains(block)) {
        fetches.computeIfAbsent(block, _ -> new BlockFetch(block, nowNs));
      }
    }
  }

  boolean isEmpty() {
    return fetches.isEmpty();
  }

  /// Returns the next part of a block to request, if one is due.
  Optional<BlockFetch.Part> next(long nowNs) {
    for (Map.Entry<BlockRef, BlockFetch> fetch : fetches.entrySet()) {
      long slot = fetch.getKey().slot();
      Optional<BlockFetch.Part> part =
          backoff.hasCredit(slot, nowNs) ? fetch.getValue().next(nowNs) : Optional.empty();
      if (part.isPresent()) {
        backoff.onRequest(slot, nowNs);
        return part;
      }
    }
    return Optional.empty();
  }

  /// Handles a response, and returns whether it is a valid response for `part`.
  boolean accept(BlockFetch.Part part, byte[] response, WarmPeer peer, long nowNs) {
    BlockFetch fetch = fetches.get(part.block());
    if (fetch == null || !fetch.accept(part, response, nowNs)) {
      return false;
    }
    backoff.onResponse(part.block().slot(), peer);
    Optional<List<byte[]>> completeShreds = fetch.completeShreds();
    if (completeShreds.isPresent()) {
      fetches.remove(part.block());
      if (repairQueues.deliver(
          new RepairedBlock(part.block(), completeShreds.get()),
          damagedBlocks.contains(part.block()))) {
        deliveredBlocks.add(part.block());
      }
    }
    return true;
  }
}
