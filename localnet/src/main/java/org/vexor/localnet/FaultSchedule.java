package org.vexor.localnet;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.IntStream;

/// Applies the configured faults over time, and tracks which nodes are down or partitioned. The
/// leader thread updates it; reads are thread-safe.
final class FaultSchedule {
  private static final long MAX_FORK_NS = 10_000_000_000L;
  private static final int RETAINED_SLOTS = 4_096;

  private final int nodes;
  private final List<Fault> faults;
  private final List<Fault.LeaderKilled> pending = new ArrayList<>();
  private final List<Fault.Forked> forks = new ArrayList<>();
  private final NavigableMap<Long, String> withheld = new ConcurrentSkipListMap<>();
  private int previousLeader = -1;

  /// The node that is isolated on a fork, or -1.
  private int forking = -1;

  private long forkingSinceNs;
  private volatile State state = new State(0, 0);

  /// The current faults, as bit sets of node indexes.
  ///
  /// @param down the stopped nodes
  /// @param partitioned the nodes that are cut off from the rest
  record State(long down, long partitioned) {}

  FaultSchedule(int nodes, List<Fault> faults) {
    this.nodes = nodes;
    this.faults = List.copyOf(faults);
    for (Fault fault : faults) {
      if (fault instanceof Fault.LeaderKilled killed) {
        pending.add(killed);
      }
      if (fault instanceof Fault.Forked forked) {
        forks.add(forked);
      }
    }
  }

  /// Starts and ends the faults that are due.
  ///
  /// @param leader the current leader, or -1
  void tick(long sinceStartNs, int leader) {
    if (faults.isEmpty()) {
      return;
    }
    long down = state.down();
    if (leader >= 0 && pending.removeIf(killed -> killed.atNs() <= sinceStartNs)) {
      down |= 1L << leader;
    }
    fork(sinceStartNs, leader);
    long partitioned = forking < 0 ? 0 : 1L << forking;
    for (Fault fault : faults) {
      if (fault instanceof Fault.CutOff cut
          && cut.fromNs() <= sinceStartNs
          && sinceStartNs < cut.untilNs()) {
        for (int node : cut.nodes()) {
          partitioned |= 1L << node;
        }
      }
    }
    State now = new State(down, partitioned);
    if (!now.equals(state)) {
      state = now;
    }
  }

  /// A fork starts with a leader window other than the first, which all nodes wait for. It ends
  /// when another node leads, or after a timeout.
  private void fork(long sinceStartNs, int leader) {
    boolean othersLead = leader >= 0 && leader != forking;
    if (forking >= 0 && (othersLead || sinceStartNs - forkingSinceNs > MAX_FORK_NS)) {
      forking = -1;
    }
    if (leader < 0) {
      return;
    }
    if (leader != previousLeader
        && previousLeader >= 0
        && forks.removeIf(fork -> fork.node() == leader && fork.atNs() <= sinceStartNs)) {
      forking = leader;
      forkingSinceNs = sinceStartNs;
    }
    previousLeader = leader;
  }

  /// Records why a leader did not complete its block, because of [LeaderFaults].
  void onWithheld(long slot, String reason) {
    withheld.put(slot, reason);
    withheld.headMap(slot - RETAINED_SLOTS).clear();
  }

  /// Returns the reason passed to [#onWithheld] for a recent slot.
  Optional<String> withheldReason(long slot) {
    return Optional.ofNullable(withheld.get(slot));
  }

  State state() {
    return state;
  }

  boolean isDown(int node) {
    return (state.down() >> node & 1) != 0;
  }

  /// Returns whether packets from one node reach another. For the same node, returns whether it is
  /// running.
  boolean canReceive(int to, int from) {
    State now = state;
    return (now.down() >> to & 1) == 0
        && (now.down() >> from & 1) == 0
        && (now.partitioned() >> to & 1) == (now.partitioned() >> from & 1);
  }

  /// Returns the bit set of nodes that `sender` reaches, including itself.
  long reachableFrom(int sender) {
    return IntStream.range(0, nodes)
        .filter(node -> canReceive(node, sender))
        .mapToLong(node -> 1L << node)
        .reduce(0, (a, b) -> a | b);
  }
}
