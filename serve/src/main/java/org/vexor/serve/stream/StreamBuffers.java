package org.vexor.serve.stream;

/// The memory limits for consumers that are behind.
///
/// @param logBytes the limit for recent batches, shared by all consumers; older ones are read from
///   the ledger
/// @param callBytes the limit for the queue of one gRPC call, at which delivery to it pauses
/// @param totalBytes the limit for the queues of all calls
public record StreamBuffers(long logBytes, long callBytes, long totalBytes) {
  /// Five seconds of mainnet in the log. A call's queue holds a few blocks, so that subscribers
  /// with short pauses stay at one position and share their updates.
  public static final StreamBuffers DEFAULT = new StreamBuffers(16 << 20, 2 << 20, 128 << 20);

  /// The default with NATS. The log is larger, because without a ledger it alone has to cover a
  /// NATS outage.
  public static final StreamBuffers WITH_NATS = DEFAULT.withLogBytes(64 << 20);

  StreamBuffers withLogBytes(long bytes) {
    return new StreamBuffers(bytes, callBytes, totalBytes);
  }
}
