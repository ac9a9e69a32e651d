package org.vexor.runtime.cluster;

import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.vexor.gossip.node.GossipCount;
import org.vexor.gossip.node.GossipCounters;
import org.vexor.gossip.node.GossipNode;
import org.vexor.runtime.status.NodeLog;

/// Detects that gossip has gone silent, and logs the peer count and steps of the wall clock. One
/// thread calls [#tick]; the accessors are thread-safe.
final class GossipMonitor {
  /// Gossip counts as silent after this long without a new value. Peers refresh their contact info
  /// every 7.5 s.
  private static final long SILENCE_NS = TimeUnit.SECONDS.toNanos(20);

  /// Peers drop an unstaked node 15 s after its last contact info, which is up to 7.5 s old when an
  /// outage begins.
  private static final long OUTAGE_NS = TimeUnit.SECONDS.toNanos(8);

  /// The first push after an outage may reach nobody, since the push peers have expired here too.
  private static final int PUSHES_AFTER_OUTAGE = 3;

  private final GossipNode node;
  private final NodeLog log;
  private volatile long valuesReceived = -1;
  private long valueReceivedNs;
  private int pushesDue;
  private int loggedPeers = -1;
  private boolean hasLoggedStep;
  private volatile long silenceNs;

  GossipMonitor(GossipNode node, NodeLog log) {
    this.node = node;
    this.log = log;
  }

  /// Returns whether the contact info must be pushed now, because an outage has just ended. Agave
  /// does not store the one in a pull request, and sends no shreds until it has one.
  boolean tick(long nowNs) {
    GossipCounters counters = node.counters();
    long values =
        counters.get(GossipCount.VALUES_INSERTED) + counters.get(GossipCount.VALUES_REPLACED);
    if (values != valuesReceived) {
      if (valuesReceived > 0 && nowNs - valueReceivedNs > OUTAGE_NS) {
        pushesDue = PUSHES_AFTER_OUTAGE;
      }
      valuesReceived = values;
      valueReceivedNs = nowNs;
    }
    silenceNs = nowNs - valueReceivedNs;
    int peers = node.contacts().size();
    // On a public cluster the count changes every second: log only when it doubles or halves.
    if (peers != loggedPeers && (peers >= 2 * loggedPeers || 2 * peers < loggedPeers)) {
      log.info("gossip: " + peers + " peers");
      loggedPeers = peers;
    }
    Optional<String> step = clockStep();
    if (step.isPresent() != hasLoggedStep) {
      hasLoggedStep = step.isPresent();
      step.ifPresentOrElse(
          reason -> log.warn(reason + ": " + ClockSkew.FIX),
          () -> log.info("gossip: this host's clock agrees with its peers again"));
    }
    boolean isPushDue = pushesDue > 0;
    pushesDue = Math.max(0, pushesDue - 1);
    return isPushDue;
  }

  void logCounters() {
    GossipCounters counters = node.counters();
    log.info(
        "gossip datagrams %d, malformed %d, bad signatures %d, values rejected %d"
            .formatted(
                counters.get(GossipCount.DATAGRAMS),
                counters.get(GossipCount.UNREADABLE),
                counters.get(GossipCount.BAD_SIGNATURES),
                counters.get(GossipCount.VALUES_REFUSED)));
  }

  boolean isSilent() {
    return silenceNs >= SILENCE_NS;
  }

  String describeUpdates() {
    return valuesReceived > 0
        ? "last update %d s ago".formatted(TimeUnit.NANOSECONDS.toSeconds(silenceNs))
        : "no update yet";
  }

  /// Describes a step of the wall clock that makes peers ignore this node.
  Optional<String> clockStep() {
    return node.unconfirmedClockStep().map(ClockSkew::describeStep);
  }
}
