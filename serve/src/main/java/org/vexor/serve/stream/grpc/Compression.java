package org.vexor.serve.stream.grpc;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// Runs the writes of all compressed gRPC calls on one thread, so that compression uses at most one
/// core. While that thread is behind, messages are sent uncompressed so that the calls are not
/// delayed; gRPC allows this because each message has its own compression flag. Thread-safe; the
/// compressors are confined to the compression thread.
public final class Compression implements AutoCloseable {
  private static final long MAX_DELAY_NS = TimeUnit.MILLISECONDS.toNanos(20);

  /// How long compression stays off after a late write. Calls that have fallen behind do not share
  /// compressed messages. Without a pause they would keep the thread saturated and never catch up.
  static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(500);

  private final ExecutorService executor =
      Executors.newSingleThreadExecutor(
          Thread.ofPlatform().name("vexor-compress").daemon().factory());
  private final Map<String, MessageCompressor> compressors = new HashMap<>();
  private final AtomicLong skippedCount = new AtomicLong();
  private final LongSupplier clockNs;

  /// The time from which messages are compressed again. Confined to the compression thread.
  private long resumeNs;

  /// Creates an instance that uses the system clock.
  public Compression() {
    this(System::nanoTime);
  }

  Compression(LongSupplier clockNs) {
    this.clockNs = clockNs;
    resumeNs = clockNs.getAsLong();
  }

  /// Runs `write` on the compression thread, and passes it the compressor for `encoding`. If the
  /// write has been queued for longer than [#MAX_DELAY_NS], it gets no compressor, and neither do
  /// the writes in the next [#PAUSE_NS]. The queue needs no limit, because each gRPC call queues at
  /// most one write at a time.
  void execute(String encoding, Consumer<Optional<MessageCompressor>> write) {
    long queuedAtNs = clockNs.getAsLong();
    try {
      executor.execute(
          () -> {
            long nowNs = clockNs.getAsLong();
            if (nowNs - queuedAtNs > MAX_DELAY_NS) {
              resumeNs = nowNs + PAUSE_NS;
            }
            boolean isPaused = nowNs - resumeNs < 0;
            skippedCount.addAndGet(isPaused ? 1 : 0);
            write.accept(isPaused ? Optional.empty() : Optional.of(compressor(encoding)));
          });
    } catch (RejectedExecutionException _) {
      // The executor has been shut down, so write uncompressed on this thread.
      write.accept(Optional.empty());
    }
  }

  private MessageCompressor compressor(String encoding) {
    return compressors.computeIfAbsent(
        encoding,
        name ->
            name.equals(ZstdCodec.NAME)
                ? new MessageCompressor.Zstd()
                : new MessageCompressor.Gzip());
  }

  /// The number of writes that were sent uncompressed because the thread was behind.
  public long skippedCount() {
    return skippedCount.get();
  }

  @Override
  public void close() {
    executor.execute(
        () -> {
          compressors.values().forEach(MessageCompressor::close);
          compressors.clear();
        });
    executor.shutdown();
  }
}
