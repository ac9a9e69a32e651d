package org.vexor.gossip.node;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLongArray;
import org.apiguardian.api.API;
import org.vexor.gossip.crds.GossipRefusal;
import org.vexor.gossip.table.InsertOutcome;
import org.vexor.packet.Endpoint;
import org.vexor.packet.overload.SourceKey;
import org.vexor.packet.overload.TopSources;

/// The counters of a [GossipNode]. Only the node's thread writes them; reads are thread-safe.
@API(status = API.Status.STABLE)
public final class GossipCounters {
  private static final GossipCount[] COUNTS = GossipCount.values();

  private final AtomicLongArray counts = new AtomicLongArray(COUNTS.length);
  private final AtomicLongArray refusals = new AtomicLongArray(GossipRefusal.values().length);
  private final AtomicLongArray outcomes = new AtomicLongArray(InsertOutcome.values().length);

  private final TopSources rejectedSources = new TopSources();

  GossipCounters() {}

  void recordRejectedSource(Endpoint source) {
    rejectedSources.add(SourceKey.of(source.high(), source.low()));
  }

  /// Returns up to `limit` source addresses with the most rejected packets, highest count first.
  /// The counts are lower bounds.
  public Map<String, Long> topRejectedSources(int limit) {
    return TopSources.top(List.of(rejectedSources), limit);
  }

  void add(GossipCount count, long amount) {
    add(counts, count.ordinal(), amount);
  }

  void count(GossipCount count) {
    add(count, 1);
  }

  void recordDecodeFailure(GossipRefusal reason) {
    add(refusals, reason.ordinal(), 1);
    count(GossipCount.UNREADABLE);
  }

  /// Counts an insert outcome, both on its own and under the [GossipCount] that summarizes it.
  void outcome(InsertOutcome outcome) {
    add(outcomes, outcome.ordinal(), 1);
    count(
        switch (outcome) {
          case INSERTED -> GossipCount.VALUES_INSERTED;
          case REPLACED -> GossipCount.VALUES_REPLACED;
          case DUPLICATE -> GossipCount.VALUES_DUPLICATE;
          case OUTDATED -> GossipCount.VALUES_OUTDATED;
          case DUPLICATE_INSTANCE -> GossipCount.DUPLICATE_INSTANCES;
          case UNREACHABLE,
              OWN_LABEL,
              KIND_REMOVED,
              OWNER_UNSTAKED,
              SHRED_VERSION,
              WALLCLOCK,
              EXPIRED,
              IPV6 ->
              GossipCount.VALUES_REFUSED;
        });
  }

  private static void add(AtomicLongArray array, int index, long amount) {
    array.setRelease(index, array.getPlain(index) + amount); // There is only one writer.
  }

  /// Returns the value of a counter.
  public long get(GossipCount count) {
    return counts.getAcquire(count.ordinal());
  }

  /// Returns the number of packets rejected for this reason.
  public long get(GossipRefusal reason) {
    return refusals.getAcquire(reason.ordinal());
  }

  /// Returns the number of values with this insert outcome.
  public long get(InsertOutcome outcome) {
    return outcomes.getAcquire(outcome.ordinal());
  }

  /// Returns the non-zero counters of [#snapshot].
  public Map<String, Long> all() {
    Map<String, Long> nonZero = snapshot();
    nonZero.values().removeIf(count -> count == 0);
    return nonZero;
  }

  /// Returns every counter by name, including those at zero. Decode failures have the prefix
  /// `unreadable_`, and insert outcomes `value_`.
  public Map<String, Long> snapshot() {
    var byName = new LinkedHashMap<String, Long>();
    for (GossipCount count : COUNTS) {
      byName.put(count.text(), get(count));
    }
    for (GossipRefusal reason : GossipRefusal.values()) {
      byName.put("unreadable_" + reason.name().toLowerCase(Locale.ROOT), get(reason));
    }
    for (InsertOutcome outcome : InsertOutcome.values()) {
      byName.put("value_" + outcome.name().toLowerCase(Locale.ROOT), get(outcome));
    }
    // Neither of these is ever counted.
    byName.remove("unreadable_none");
    byName.remove("value_unreachable");
    return byName;
  }
}
