package org.vexor.runtime.table;

import java.util.HashMap;
import java.util.Map;
import java.util.function.ToIntFunction;
import org.vexor.solana.Pubkey;

/// Keeps requesting the tables that finalized blocks need, until a response has the addresses or is
/// conclusive. A new table is thus fetched once the RPC node has it, ahead of the block that would
/// wait for it. Not thread-safe.
final class FinalizedNeeds {
  /// The uses of one table.
  ///
  /// @param length the table's size in bytes that covers them all
  private record Need(long firstSlot, long lastSlot, int length) {
    Need merge(Need other) {
      return new Need(
          Math.min(firstSlot, other.firstSlot),
          Math.max(lastSlot, other.lastSlot),
          Math.max(length, other.length));
    }
  }

  private final TableRequests requests;

  /// Each of these tables is queued or being fetched.
  private final Map<Pubkey, Need> needs = new HashMap<>();

  FinalizedNeeds(TableRequests requests) {
    this.requests = requests;
  }

  /// Records that a transaction in `slot` uses the first `length` bytes of a table.
  void add(Pubkey key, long slot, int length) {
    Need known = needs.get(key);
    // An earlier use lowers the slot that the RPC node must have reached.
    if ((known != null && known.firstSlot() <= slot)
        || requests.enqueue(key, requests.hasResponseAt(key, 0) ? slot : 0)) {
      needs.merge(key, new Need(slot, slot, length), Need::merge);
    }
  }

  /// Queues those of a response's tables again that are still needed.
  ///
  /// @param lengths returns the number of known bytes of a table
  void onResponse(TableRequests.Request request, long contextSlot, ToIntFunction<Pubkey> lengths) {
    for (Pubkey key : request.keys()) {
      Need need = needs.get(key);
      if (need != null
          && (lengths.applyAsInt(key) >= need.length()
              || contextSlot >= need.lastSlot()
              || !requests.enqueue(key, Math.max(need.firstSlot(), contextSlot + 1)))) {
        needs.remove(key);
      }
    }
  }
}
