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

/// The thread that writes the calls with compression. gRPC flags each message as compressed or not,
/// so compression is skipped while the thread is behind: it takes at most one core, and no call
/// falls behind because of it. Thread-safe, except for the compressors.
public final class Compression implements AutoCloseable {
  private static final long MAX_DELAY_NS = TimeUnit.MILLISECONDS.toNanos(20);

  private final ExecutorService thread =
      Executors.newSingleThreadExecutor(
          Thread.ofPlatform().name("vexor-compress").daemon().factory());
  private final Map<String, MessageCompressor> compressors = new HashMap<>();
  private final AtomicLong skipped = new AtomicLong();

  /// Runs a write with the encoding's compressor, or without one if it had to wait too long. Each
  /// call has at most one write queued.
  void execute(String encoding, Consumer<Optional<MessageCompressor>> write) {
    long queuedNs = System.nanoTime();
    try {
      thread.execute(
          () -> {
            boolean isLate = System.nanoTime() - queuedNs > MAX_DELAY_NS;
            skipped.addAndGet(isLate ? 1 : 0);
            write.accept(isLate ? Optional.empty() : Optional.of(compressor(encoding)));
          });
    } catch (RejectedExecutionException _) { // closed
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

  /// Writes that were sent uncompressed because the thread was behind.
  public long skipped() {
    return skipped.get();
  }

  @Override
  public void close() {
    thread.execute(
        () -> {
          compressors.values().forEach(MessageCompressor::close);
          compressors.clear();
        });
    thread.shutdown();
  }
}
