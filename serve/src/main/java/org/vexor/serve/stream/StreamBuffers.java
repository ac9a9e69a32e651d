package org.vexor.serve.stream;

/// The memory for consumers that are behind.
///
/// @param logBytes of recent batches, shared by all consumers; older ones are read from the ledger
/// @param callBytes of updates that a gRPC call may have queued before it waits at its position
/// @param totalBytes of the queues of all calls
public record StreamBuffers(long logBytes, long callBytes, long totalBytes) {
  /// Five seconds of mainnet in the log. A call's queue holds a few blocks, so that subscribers
  /// with short pauses stay at one position and share their updates.
  public static final StreamBuffers DEFAULT = new StreamBuffers(16 << 20, 2 << 20, 128 << 20);

  /// With NATS, whose outages the log alone has to cover on a node without a ledger.
  public static final StreamBuffers WITH_NATS = DEFAULT.withLogBytes(64 << 20);

  StreamBuffers withLogBytes(long bytes) {
    return new StreamBuffers(bytes, callBytes, totalBytes);
  }
}
