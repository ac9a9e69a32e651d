package org.vexor.serve.stream;

import org.vexor.base.MemoryBudget;

/// The memory limits for buffering stream events for consumers that are behind.
///
/// @param logBytes the limit for the event log, which holds recent entry batches for all consumers;
///   older batches are read from the ledger
/// @param callBytes the limit for the queue of one gRPC call, at which delivery to that call pauses
/// @param totalBytes the limit for the queues of all gRPC calls and the replayed blocks together
public record StreamBuffers(long logBytes, long callBytes, long totalBytes) {
  /// The default limits. A log of 16 MiB holds about five seconds of mainnet traffic. A call's
  /// queue holds a few blocks, so that a subscriber that pauses briefly stays at the same position
  /// as the other subscribers and can share their serialized updates.
  public static final StreamBuffers DEFAULT =
      new StreamBuffers(
          Math.min(16 << 20, MemoryBudget.STREAM_LOG.bytes()),
          2 << 20,
          MemoryBudget.STREAM_QUEUES.bytes());

  /// The default limits when the NATS output is enabled. The event log is larger, because without a
  /// ledger it is the only buffer during a NATS outage.
  public static final StreamBuffers WITH_NATS =
      DEFAULT.withLogBytes(MemoryBudget.STREAM_LOG.bytes());

  /// The part of `totalBytes` that replayed blocks may take.
  long blockBytes() {
    return totalBytes / 4;
  }

  StreamBuffers withLogBytes(long bytes) {
    return new StreamBuffers(bytes, callBytes, totalBytes);
  }
}
