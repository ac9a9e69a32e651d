package org.vexor.serve.stream.geyser;

import java.util.LinkedHashMap;
import java.util.Optional;
import org.vexor.solana.Hash;
import org.vexor.turbine.entries.StreamEvent;

/// The blockhashes of recent blocks, which supply `parent_blockhash`. Calls at different positions
/// can receive different blocks of one slot, so a parent is found by its ID. Under Tower consensus,
/// and for unfinalized blocks read from the ledger, IDs are unknown, and the slot is used if it is
/// unambiguous. Not thread-safe.
final class Blockhashes {
  /// Each block takes two entries: one with its ID, and one for its slot.
  private static final int MAX_ENTRIES = 2 * 1_024;

  private record Key(long slot, Optional<Hash> id) {}

  /// A value is empty for a slot with a retracted block or with several blocks.
  private final LinkedHashMap<Key, Optional<Hash>> blockhashes = new LinkedHashMap<>();

  void add(StreamEvent.Completed block) {
    var blockhash = Optional.of(block.blockhash());
    merge(new Key(block.slot(), Optional.empty()), blockhash);
    merge(new Key(block.slot(), block.id()), blockhash);
  }

  /// Records that a block of the slot was retracted.
  void onDead(long slot) {
    merge(new Key(slot, Optional.empty()), Optional.empty());
  }

  /// The blockhash of the block's parent; empty if it is unknown or ambiguous.
  Optional<Hash> parentOf(StreamEvent.Completed block) {
    Optional<Hash> parentId = block.id().isPresent() ? block.parentId() : Optional.empty();
    return blockhashes.getOrDefault(new Key(block.parent(), parentId), Optional.empty());
  }

  private void merge(Key key, Optional<Hash> blockhash) {
    boolean isUnambiguous = blockhashes.getOrDefault(key, blockhash).equals(blockhash);
    blockhashes.putLast(key, isUnambiguous ? blockhash : Optional.empty());
    if (blockhashes.size() > MAX_ENTRIES) {
      blockhashes.pollFirstEntry();
    }
  }
}
