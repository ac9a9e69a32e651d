package org.vexor.gossip.pull;

import java.util.ArrayList;
import java.util.List;
import org.vexor.gossip.crds.CrdsValue;
import org.vexor.gossip.filter.CrdsFilter;
import org.vexor.gossip.table.CrdsTable;
import org.vexor.solana.random.ChaCha;
import org.vexor.solana.random.Uniform;

/// Selects the values with which to answer a pull request. Not thread-safe.
public final class PullServer {
  /// The maximum difference between local time and the wallclock of a requester that is served.
  public static final long CALLER_WINDOW_MS = 15_000;

  /// A response may include values that are newer than the requester's wallclock by a random amount
  /// below this bound. Still newer values are expected to reach the requester by push.
  private static final long JITTER_MS = CALLER_WINDOW_MS / 4;

  private final CrdsTable table;
  private final ChaCha random;

  public PullServer(CrdsTable table, ChaCha random) {
    this.table = table;
    this.random = random;
  }

  /// Returns the values in the filter's partition that the requester is missing, up to
  /// `budgetBytes` in total. Omits values newer than the requester's wallclock plus a random
  /// jitter.
  public List<CrdsValue> missing(CrdsFilter filter, long callerWallclockMs, int budgetBytes) {
    long newestMs = callerWallclockMs + Uniform.single(random, JITTER_MS);
    var missing = new ArrayList<CrdsValue>();
    table.forEachMatchingMask(
        filter.mask(),
        filter.maskBits(),
        entry -> {
          CrdsValue value = entry.value();
          if (value.data().wallclockMs() <= newestMs
              && table.isServed(value)
              && !filter.bloom().contains(value.hash())) {
            missing.add(value);
          }
        });
    return withinBudget(missing, budgetBytes);
  }

  private static List<CrdsValue> withinBudget(List<CrdsValue> values, int budgetBytes) {
    int bytes = 0;
    int count = 0;
    while (count < values.size() && bytes + values.get(count).length() <= budgetBytes) {
      bytes += values.get(count++).length();
    }
    return values.subList(0, count);
  }
}
