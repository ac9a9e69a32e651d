package org.vexor.quic.cache;

/// Receives the events of a [ConnectionCache]. It is called with the cache's lock held, and must
/// not block.
@FunctionalInterface
public interface CacheObserver {
  /// Ignores all events.
  CacheObserver NONE = (_, _, _) -> {};

  /// Called for each event.
  ///
  /// @param detail the failure message, close reason or route decision, or an empty string
  void on(CacheEvent event, Target target, String detail);
}
