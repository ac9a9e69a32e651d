package org.vexor.localnet;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.vexor.localnet.chain.SeenBlock;

/// Notifies listeners when a node has received a complete block. Thread-safe; listeners run on the
/// caller's thread.
final class BlockFeed {
  private final List<Listener> listeners = new CopyOnWriteArrayList<>();

  /// Receives a node's complete blocks.
  @FunctionalInterface
  interface Listener {
    void seen(int node, SeenBlock block);
  }

  void add(Listener listener) {
    listeners.add(listener);
  }

  void seen(int node, SeenBlock block) {
    listeners.forEach(listener -> listener.seen(node, block));
  }
}
