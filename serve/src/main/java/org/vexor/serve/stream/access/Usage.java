package org.vexor.serve.stream.access;

import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import org.vexor.base.Metrics;
import org.vexor.serve.stream.access.AccessControl.Permit;

/// The resource usage and disconnect counts of the whole node, or of the tokens with one name.
final class Usage {
  final Set<Permit> permits = new HashSet<>();
  final long[] disconnects = new long[Disconnect.values().length];

  /// The number of accounts that the filters of all these subscriptions list.
  long accountCount;

  long filterCount;

  void report(Metrics metrics, int subscribers) {
    metrics.gauge("subscribers", "Open subscriptions", subscribers);
    metrics.gauge("filter_accounts", "Accounts in filters", accountCount);
    metrics.gauge(
        "low_priority_subscribers",
        "Subscriptions that are served last, because their client has many",
        permits.stream().filter(Permit::isLowPriority).count());
    metrics.gauge("lag_slots", "Slots by which the slowest subscriber lags", maxLagSlots());
    metrics.gauge(
        "queued_bytes",
        "Bytes queued for subscribers",
        permits.stream().mapToLong(permit -> permit.queuedBytes).sum());
    for (Disconnect reason : Disconnect.values()) {
      metrics.counter(
          "disconnects_" + reason.name().toLowerCase(Locale.ROOT),
          "Subscriptions that the node ended",
          disconnects(reason));
    }
  }

  long maxLagSlots() {
    return permits.stream().mapToLong(permit -> permit.lagSlots).max().orElse(0);
  }

  @SuppressWarnings("EnumOrdinal") // the ordinal is only an array index
  long disconnects(Disconnect reason) {
    return disconnects[reason.ordinal()];
  }
}
