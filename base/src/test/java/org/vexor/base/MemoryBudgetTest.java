package org.vexor.base;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.vexor.base.MemoryBudget.FULL_HEAP_MIB;
import static org.vexor.base.MemoryBudget.MIN_HEAP_MIB;
import static org.vexor.base.MemoryBudget.STREAM_ACCOUNTS;
import static org.vexor.base.MemoryBudget.usableBytes;

import java.util.Map;
import org.junit.jupiter.api.Test;

final class MemoryBudgetTest {
  @Test
  void allLimitsTogetherFitEveryHeapFromTheMinimum() {
    for (int mib = MIN_HEAP_MIB; mib <= 2 * FULL_HEAP_MIB; mib++) {
      assertTrue(MemoryBudget.fits(usableBytes(mib), Map.of()), mib + " MiB");
    }
    assertFalse(MemoryBudget.fits(usableBytes(MIN_HEAP_MIB - 32), Map.of()));
  }

  @Test
  void aLimitIsLinearBetweenTheMinimumAndTheFullHeap() {
    assertEquals(100_000, STREAM_ACCOUNTS.limit(0));
    assertEquals(100_000, STREAM_ACCOUNTS.limit(usableBytes(MIN_HEAP_MIB)));
    long middle = usableBytes((MIN_HEAP_MIB + FULL_HEAP_MIB) / 2);
    assertEquals(1_300_000, STREAM_ACCOUNTS.limit(middle), 1);
    assertEquals(2_500_000, STREAM_ACCOUNTS.limit(usableBytes(FULL_HEAP_MIB)));
    assertEquals(2_500_000, STREAM_ACCOUNTS.limit(Long.MAX_VALUE));
  }

  @Test
  void theRequiredHeapFitsEveryOverride() {
    long heapBytes = usableBytes(MIN_HEAP_MIB);
    for (MemoryBudget budget : MemoryBudget.values()) {
      var overrides = Map.of(budget, Integer.MAX_VALUE);
      assertFalse(MemoryBudget.fits(heapBytes, overrides), budget.name());
      long requiredMib = MemoryBudget.requiredHeapMib(heapBytes, overrides);
      assertTrue(MemoryBudget.fits(usableBytes(requiredMib), overrides), budget.name());
      assertFalse(MemoryBudget.fits(usableBytes(requiredMib / 2), overrides), budget.name());
    }
  }
}
