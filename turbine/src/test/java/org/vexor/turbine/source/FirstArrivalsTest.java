package org.vexor.turbine.source;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.vexor.turbine.fec.ShredFate;
import org.vexor.turbine.fec.ShredSink;
import org.vexor.turbine.shred.ShredRefusal;
import org.vexor.turbine.shred.ShredView;

/// Tests the comparison of sources, with one shred per slot.
final class FirstArrivalsTest {
  private static final long MS = 1_000_000;
  private static final int SLOT_OFFSET = 65;

  private final ShredSources sources =
      new ShredSources(
          List.of(new ShredSource("a", false), new ShredSource("b", false)),
          ShredSink.NONE,
          ShredSink.NONE);
  private final SourceStatistics a = sources.statistics(0);
  private final SourceStatistics b = sources.statistics(1);
  private final MemorySegment bytes = MemorySegment.ofArray(ShredSourcesTest.shreds(1).getFirst());
  private final ShredView shred = new ShredView();
  private long nowNs = -3_000 * MS;

  private void verify(SourceStatistics source, long slot, ShredFate fate, long arrivalNs) {
    bytes.set(ValueLayout.JAVA_LONG_UNALIGNED, SLOT_OFFSET, slot);
    assertEquals(ShredRefusal.NONE, shred.parse(bytes, 0, (int) bytes.byteSize()));
    sources.offered(shred, fate, source, arrivalNs);
  }

  private void run(long millis) {
    for (long end = nowNs + millis * MS; nowNs < end; nowNs += 20 * MS) {
      sources.tick(nowNs);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theEarlierCopyWinsAlthoughItIsVerifiedAfterAPause(boolean isAFaster) {
    SourceStatistics fast = isAFaster ? a : b;
    SourceStatistics slow = isAFaster ? b : a;
    for (int slot = 1; slot <= 20_000; slot++) {
      verify(slow, slot, ShredFate.KEPT, slot * MS + MS / 10);
    }
    run(100);
    nowNs += 30_000 * MS;
    run(100);
    for (int slot = 1; slot <= 20_000; slot++) {
      verify(fast, slot, ShredFate.DUPLICATE, slot * MS);
    }
    run(1_500);
    assertEquals(20_000, fast.total().first());
    assertEquals(0, fast.total().delayBoundNs(0.99));
    assertEquals(0, slow.total().first());
    assertEquals(20_000, slow.total().shreds());
    assertEquals(MS / 10, slow.total().delayBoundNs(0.5));
    assertEquals(2_000 * MS, slow.total().delaySumNs(), 1);
  }

  @Test
  void tiesAreShared() {
    for (int slot = 1; slot <= 100; slot++) {
      verify(a, slot, ShredFate.KEPT, slot);
      verify(b, slot, ShredFate.DUPLICATE, slot);
    }
    sources.finish();
    assertEquals(List.of(50L, 50L), List.of(a.total().first(), b.total().first()));
  }

  @Test
  void aCopyOfASettledOrEvictedShredIsLate() {
    int count = FirstArrivals.CAPACITY + 10;
    for (int slot = 1; slot <= count; slot++) {
      verify(a, slot, ShredFate.KEPT, slot);
    }
    run(1_500);
    for (int slot = 1; slot <= count; slot++) {
      verify(b, slot, ShredFate.DUPLICATE, slot + 4_000 * MS);
    }
    sources.finish();
    assertEquals(count, a.total().first());
    assertEquals(count, b.total().allShreds());
    assertEquals(count, b.total().shreds());
    assertEquals(0, b.total().first());
    assertEquals(5_000 * MS, b.total().delayBoundNs(1.0 / count));
  }

  @Test
  void recentCountsCoverTheLastMinute() {
    for (int second = 1; second <= 130; second++) {
      verify(a, second, ShredFate.KEPT, nowNs);
      verify(b, second, ShredFate.DUPLICATE, nowNs + (second <= 65 ? 200 : -100) * MS);
      run(1_000);
    }
    assertEquals(65, a.total().first());
    assertEquals(0, a.recent().first());
    assertEquals(60, a.recent().shreds());
    assertEquals(100 * MS, a.recent().delayBoundNs(0.5));
    assertEquals(60, b.recent().first());
  }

  @Test
  void silenceCountsOnlyWhileAnotherSourceDelivers() {
    run(60_000);
    assertEquals(Duration.ZERO, b.silence());
    for (int slot = 1; slot <= 20; slot++) {
      verify(a, slot, ShredFate.KEPT, nowNs);
      run(500);
    }
    run(60_000);
    assertEquals(Duration.ZERO, a.silence());
    assertEquals(Duration.ofSeconds(10), b.silence());
    verify(b, 20, ShredFate.DUPLICATE, nowNs);
    run(1_000);
    assertEquals(Duration.ZERO, b.silence());
  }
}
