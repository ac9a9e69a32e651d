package org.vexor.serve.stream.grpc;

import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.vexor.turbine.entries.StreamEvent;

/// Adds a call's writes to [DeliveryDelays], except those that have waited for its client.
/// Thread-safe.
final class DelaySampler {
  private final DeliveryDelays delays;
  private final Executor eventLoop;
  private final AtomicInteger readyCount = new AtomicInteger();

  /// When the call started, or its full queue last got room. Earlier shreds are not measured.
  private volatile long behindNs = System.nanoTime();

  DelaySampler(DeliveryDelays delays, Executor eventLoop) {
    this.delays = delays;
    this.eventLoop = eventLoop;
  }

  /// How often the transport has become ready.
  int readyCount() {
    return readyCount.get();
  }

  void onReady() {
    readyCount.incrementAndGet();
  }

  void onRoom() {
    behindNs = System.nanoTime();
  }

  /// Records a chunk that was just passed to the transport.
  ///
  /// @param receivedNs the arrival time of its shred, or [StreamEvent#NO_TIME]
  /// @param queuedReadyCount the [#readyCount] when it was queued
  void onWritten(long receivedNs, int queuedReadyCount) {
    if (receivedNs != StreamEvent.NO_TIME
        && receivedNs - behindNs > 0
        && queuedReadyCount == readyCount()) {
      // This task follows the write on the connection's event loop.
      eventLoop.execute(() -> delays.record(System.nanoTime() - receivedNs));
    }
  }
}
