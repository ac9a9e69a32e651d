package org.vexor.localnet;

/// Sends the shreds that leaders produce. Not thread-safe.
interface ShredRoutes extends AutoCloseable {
  /// Queues a shred. Nothing is sent before [#doWork].
  void add(int leader, byte[] shred);

  int doWork();

  /// Whether the queue is empty. Leaders wait for that before they produce more.
  boolean isDone();

  @Override
  void close();
}
