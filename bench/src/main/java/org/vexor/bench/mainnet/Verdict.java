package org.vexor.bench.mainnet;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// Collects correctness failures and missed performance targets. Thread-safe.
final class Verdict {
  private final Map<String, List<Object>> examples = new TreeMap<>();
  private final Map<String, Integer> failures = new TreeMap<>();
  private int missedTargets;

  synchronized void fail(String kind, Object example) {
    if (failures.merge(kind, 1, Integer::sum) <= 5) {
      examples.computeIfAbsent(kind, _ -> new ArrayList<>()).add(example);
    }
  }

  synchronized Set<String> failures() {
    return Set.copyOf(failures.keySet());
  }

  synchronized void target(String name, String result, String target, boolean met) {
    line(name, "%s (target %s: %s)".formatted(result, target, met ? "met" : "MISSED"));
    missedTargets += met ? 0 : 1;
  }

  static void line(String name, String text) {
    System.out.printf("%-16s %s%n", name, text);
  }

  /// Prints the verdict and returns the exit code.
  synchronized int conclude() {
    failures.forEach(
        (kind, count) ->
            line("FAILED", "%s: %d, first %s".formatted(kind, count, examples.get(kind))));
    if (!failures.isEmpty()) {
      line("verdict", "FAIL");
      return 1;
    }
    line(
        "verdict",
        missedTargets == 0 ? "PASS" : "SLOW: correct output, missed targets: " + missedTargets);
    return missedTargets == 0 ? 0 : 3;
  }
}
