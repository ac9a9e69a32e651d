package org.vexor.base;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.vexor.base.MemoryBudget.FULL_COST_MIB;
import static org.vexor.base.MemoryBudget.FULL_HEAP_MIB;
import static org.vexor.base.MemoryBudget.MIN_HEAP_MIB;
import static org.vexor.base.MemoryBudget.STREAM_ACCOUNTS;
import static org.vexor.base.MemoryBudget.usableBytes;

import java.util.Map;
import org.junit.jupiter.api.Test;

final class MemoryBudgetTest {
  @Test
  void allLimitsTogetherFitEveryHeapWithReducedLimitsAndEveryLargeHeap() {
    for (int mib = MIN_HEAP_MIB; mib <= 2 * FULL_COST_MIB; mib++) {
      if (mib < FULL_HEAP_MIB || mib >= FULL_COST_MIB) {
        assertTrue(MemoryBudget.fits(usableBytes(mib), Map.of()), mib + " MiB");
      }
    }
    assertFalse(MemoryBudget.fits(usableBytes(MIN_HEAP_MIB - 32), Map.of()));
  }

  @Test
  void aLimitIsLinearBetweenTheMinimumAndTheFullHeap() {
    assertEquals(100_000, STREAM_ACCOUNTS.limit(0));
    assertEquals(100_000, STREAM_ACCOUNTS.limit(usableBytes(MIN_HEAP_MIB)));
    long middle = usableBytes((MIN_HEAP_MIB + FULL_COST_MIB) / 2);
    assertEquals(1_300_000, STREAM_ACCOUNTS.limit(middle), 1);
    assertEquals(2_500_000, STREAM_ACCOUNTS.limit(usableBytes(FULL_HEAP_MIB)));
    assertEquals(2_500_000, STREAM_ACCOUNTS.limit(Long.MAX_VALUE));
  }

  /// The kernel reports at least 3.5 GiB, of which the launcher gives 45 % to the heap.
  @Test
  void aHostWith4GibOfRamHasTheFullLimits() {
    long heapBytes = usableBytes(3_584 * 45 / 100);
    for (MemoryBudget budget : MemoryBudget.values()) {
      assertEquals(budget.limit(Long.MAX_VALUE), budget.limit(heapBytes), budget.name());
    }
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
