package org.vexor.base;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class LimitsTest {
  @Test
  void aBucketRefillsAtItsRateUpToItsBurst() {
    var bucket = new TokenBucket(100, 5, 0);
    bucket.take(6, 0);
    assertFalse(bucket.tryTake(1, 19_999_999));
    assertTrue(bucket.tryTake(1, 20_000_000));
    assertEquals(5, bucket.available(60_000_000_000L));
  }

  @Test
  void aWindowResetsWhenItEnds() {
    var window = new FixedWindow(10, 0);
    assertTrue(window.tryAdd(3, 3, 0));
    assertFalse(window.tryAdd(1, 3, 9));
    assertTrue(window.tryAdd(3, 3, 10));
  }

  @Test
  void backoffDoesNotOverflow() {
    assertEquals(24, ExponentialBackoff.delay(3, 100, 3));
    assertEquals(100, ExponentialBackoff.delay(3, 100, 64));
  }

  @Test
  void onlyLruKeepsWhatWasRead() {
    Map<Integer, Integer> lru = BoundedMaps.lru(2);
    Map<Integer, Integer> fifo = BoundedMaps.fifo(2);
    for (Map<Integer, Integer> map : List.of(lru, fifo)) {
      map.put(1, 1);
      map.put(2, 2);
      map.put(3, map.getOrDefault(1, 0));
    }
    assertEquals(Set.of(1, 3), lru.keySet());
    assertEquals(Set.of(2, 3), fifo.keySet());
  }
}
