package org.vexor.turbine.repair;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.vexor.solana.certificate.BlockRef;

/// The blocks that are being fetched by their ids. Not thread-safe.
final class BlockFetches {
  private static final int MAX_FETCHES = 8;

  private final RepairDesk desk;
  private final Map<BlockRef, BlockFetch> fetches = new LinkedHashMap<>();
  private final Set<BlockRef> deliveredBlocks = new HashSet<>();
  private List<BlockRef> damagedBlocks = List.of();

  BlockFetches(RepairDesk desk) {
    this.desk = desk;
  }

  /// Starts fetching these blocks in order, at most [#MAX_FETCHES] at once, and cancels the fetches
  /// of all others.
  void setWanted(Set<BlockRef> forReceiver, List<BlockRef> damaged, long nowNs) {
    damagedBlocks = damaged;
    Set<BlockRef> wanted = new LinkedHashSet<>(forReceiver);
    wanted.addAll(damaged);
    fetches.keySet().retainAll(wanted);
    deliveredBlocks.retainAll(wanted);
    for (BlockRef block : wanted) {
      if (fetches.size() < MAX_FETCHES && !deliveredBlocks.contains(block)) {
        fetches.computeIfAbsent(block, _ -> new BlockFetch(block, nowNs));
      }
    }
  }

  boolean isEmpty() {
    return fetches.isEmpty();
  }

  /// The next part of a block to request.
  Optional<BlockFetch.Part> next(long nowNs) {
    for (BlockFetch fetch : fetches.values()) {
      Optional<BlockFetch.Part> part = fetch.next(nowNs);
      if (part.isPresent()) {
        return part;
      }
    }
    return Optional.empty();
  }

  /// Adds a response, and returns whether it was verified to be the requested part.
  boolean accept(BlockFetch.Part part, byte[] response, long nowNs) {
    BlockFetch fetch = fetches.get(part.block());
    if (fetch == null || !fetch.accept(part, response, nowNs)) {
      return false;
    }
    Optional<List<byte[]>> whole = fetch.completeShreds();
    if (whole.isPresent()) {
      fetches.remove(part.block());
      if (desk.deliver(
          new RepairedBlock(part.block(), whole.get()), damagedBlocks.contains(part.block()))) {
        deliveredBlocks.add(part.block());
      }
    }
    return true;
  }
}
