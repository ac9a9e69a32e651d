package org.vexor.node.cli.run;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.vexor.base.MemoryBudget;
import org.vexor.runtime.NodeContext;
import org.vexor.runtime.Service;

/// Resolves the options that override a [MemoryBudget], and logs at start-up if the heap is small.
final class MemoryLimits implements Service {
  private final long heapBytes;
  private final Map<MemoryBudget, Integer> overrides = new EnumMap<>(MemoryBudget.class);
  private final List<String> raisedOptions = new ArrayList<>();

  MemoryLimits(long heapBytes) {
    this.heapBytes = heapBytes;
  }

  /// Returns the value of an option, or the budget's limit if the option is not set.
  int resolve(String option, @Nullable Integer value, MemoryBudget budget) {
    int limit = budget.limit(heapBytes);
    if (value == null) {
      return limit;
    }
    overrides.put(budget, value);
    if (value > limit) {
      raisedOptions.add("%s %d (default here: %d)".formatted(option, value, limit));
    }
    return value;
  }

  /// The problem and its fix if the heap is below the minimum, or too small for the options.
  Optional<String> warning() {
    boolean isBelowMinimum = heapBytes < MemoryBudget.usableBytes(MemoryBudget.MIN_HEAP_MIB);
    if (!isBelowMinimum && (raisedOptions.isEmpty() || MemoryBudget.fits(heapBytes, overrides))) {
      return Optional.empty();
    }
    return Optional.of(
        "the heap of %d MiB is %s, so the node can run out of memory under load; %s set JAVA_TOOL_OPTIONS=-Xmx%dm"
            .formatted(
                heapBytes >> 20,
                isBelowMinimum
                    ? "below the minimum of " + MemoryBudget.MIN_HEAP_MIB + " MiB"
                    : "too small for " + String.join(" and ", raisedOptions),
                isBelowMinimum ? "with at least 512 MiB of RAM," : "use a lower value, or",
                MemoryBudget.requiredHeapMib(heapBytes, overrides)));
  }

  @Override
  public void prepare(NodeContext node) {
    warning().ifPresent(node.log()::warn);
    if (heapBytes < MemoryBudget.usableBytes(MemoryBudget.FULL_HEAP_MIB)) {
      node.log()
          .info(
              "  memory        heap of %d MiB; below %d MiB, buffers and client limits are reduced"
                  .formatted(heapBytes >> 20, MemoryBudget.FULL_HEAP_MIB));
    }
  }
}
