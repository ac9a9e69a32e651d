package org.vexor.quic.cache;

/// An event of a cache entry, counted by [ConnectionCache#count] and passed to the [CacheObserver].
public enum CacheEvent {
  /// A lookup found an open connection.
  HIT,

  /// A lookup found no open connection.
  MISS,
  CONNECT_STARTED,
  CONNECTED,
  CONNECT_FAILED,

  /// An open connection ended without the cache having closed it, for example because the peer
  /// closed it or it timed out.
  LOST,

  /// An open connection was replaced by a connection over a preferred route, such as the direct
  /// route instead of a tunnel.
  REPLACED,

  /// The least recently used entry was closed because the cache was full.
  EVICTED,

  /// An entry was closed because it had not been looked up for too long.
  UNUSED,
  /// The periodic keep-alive was triggered for an open connection.
  KEPT_ALIVE
}
