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

  private final GossipNode node;
  private final NodeLog log;
  private long valuesReceived = -1;
  private long valueReceivedNs;
  private int loggedPeers = -1;
  private boolean hasLoggedStep;
  private volatile boolean isSilent;

  GossipMonitor(GossipNode node, NodeLog log) {
    this.node = node;
    this.log = log;
  }

  void tick(long nowNs) {
    GossipCounters counters = node.counters();
    long values =
        counters.get(GossipCount.VALUES_INSERTED) + counters.get(GossipCount.VALUES_REPLACED);
    if (values != valuesReceived) {
      valuesReceived = values;
      valueReceivedNs = nowNs;
    }
    isSilent = nowNs - valueReceivedNs >= SILENCE_NS;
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
          why -> log.warn(why + ": " + ClockSkew.FIX),
          () -> log.info("gossip: this host's clock agrees with its peers again"));
    }
  }

  boolean isSilent() {
    return isSilent;
  }

  /// Describes a step of the wall clock that makes peers ignore this node.
  Optional<String> clockStep() {
    return node.unconfirmedClockStep().map(ClockSkew::describeStep);
  }
}
