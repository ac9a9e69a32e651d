package org.vexor.serve.stream.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/// Tests the two rules that let calls whose clients keep up stay at the newest event under load.
final class BackPressureTest {
  private final AtomicLong clockNs = new AtomicLong();

  @Test
  void compressionPausesAfterALateWrite() {
    try (var compression = new Compression(clockNs::get)) {
      assertTrue(isCompressed(write(compression)));
      // Block the compression thread, so that the next write is a second late.
      var isBlocking = new CompletableFuture<Boolean>();
      var release = new CompletableFuture<Boolean>().orTimeout(10, TimeUnit.SECONDS);
      compression.execute(
          "gzip",
          _ -> {
            isBlocking.complete(true);
            release.join();
          });
      isBlocking.orTimeout(10, TimeUnit.SECONDS).join();
      CompletableFuture<Boolean> late = write(compression);
      clockNs.addAndGet(TimeUnit.SECONDS.toNanos(1));
      release.complete(true);
      assertFalse(isCompressed(late));

      clockNs.addAndGet(Compression.PAUSE_NS - 1);
      assertFalse(isCompressed(write(compression)));
      clockNs.incrementAndGet();
      assertTrue(isCompressed(write(compression)));
      assertEquals(2, compression.skippedCount());
    }
  }

  @Test
  void aNearlyEmptyQueueHasRoomWhileOtherQueuesUseMostOfTheBudget() {
    var budget = new QueueBudget(/* maxBytesPerCall= */ 64 << 10, /* maxBytes= */ 1 << 20, () -> 0);
    assertTrue(budget.hasRoom(32 << 10));
    assertFalse(budget.hasRoom(64 << 10));
    budget.add(List.of(new Encoded(new byte[0], new Encoded.Body(new byte[900 << 10]))));
    assertTrue(budget.hasRoom(1 << 10));
    assertFalse(budget.hasRoom(2 << 10));
  }

  /// Queues a write, and returns a future of whether it gets a compressor.
  private static CompletableFuture<Boolean> write(Compression compression) {
    var hasCompressor = new CompletableFuture<Boolean>();
    compression.execute("gzip", compressor -> hasCompressor.complete(compressor.isPresent()));
    return hasCompressor;
  }

  private static boolean isCompressed(CompletableFuture<Boolean> write) {
    return write.orTimeout(10, TimeUnit.SECONDS).join();
  }
}
