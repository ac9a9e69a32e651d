package org.vexor.serve.stream.history;

import java.util.List;
import org.vexor.turbine.store.ChainEntry;

/// Renders replayed blocks for subscribers of type `S`.
public interface ReplayOutput<S> {
  /// Whether the subscriber can take another block.
  boolean hasRoom(S subscriber);

  /// Whether a block has to wait for its lookup tables.
  boolean needsTables(S subscriber);

  /// A complete block; or, just before [#live], what has arrived of an open one.
  void block(List<S> subscribers, StreamBlock block);

  /// A block that was delivered is finalized.
  void finalized(S subscriber, StreamBlock block);

  /// A block that was delivered is void.
  void retracted(S subscriber, long slot, String reason);

  /// Blocks are missing.
  ///
  /// @return whether to continue after them
  boolean missing(S subscriber, ChainEntry.Gap gap);

  /// The replay is over, and live events of slots from `firstSlot` on continue it exactly.
  void live(S subscriber, long firstSlot);

  /// The replay cannot continue now; a retry may succeed.
  void failed(S subscriber, String reason);
}
