package org.vexor.quic.cache;

/// Receives the events of a cache. It is called with the cache's lock held, and must not block.
@FunctionalInterface
public interface CacheObserver {
  /// Ignores all events.
  CacheObserver NONE = (_, _, _) -> {};

  void on(CacheEvent event, Target target, String detail);
}
