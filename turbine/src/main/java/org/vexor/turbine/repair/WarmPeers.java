package org.vexor.turbine.repair;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.vexor.solana.Pubkey;

/// The pool of up to 48 peers to which repair requests are sent, sampled by stake from all known
/// peers. A peer drops a node's requests until that node has answered its ping, so the pool's peers
/// are contacted in advance, and kept while they perform well. Not thread-safe.
final class WarmPeers {
  static final int POOL_SIZE = 48;

  /// The slowest peer is replaced once in this many refreshes.
  private static final int REFRESHES_PER_ROTATION = 10;

  private static final int MAX_EVICTIONS_PER_REFRESH = 8;

  /// The minimum sampling weight, which gives unstaked peers a chance: 1 SOL in lamports.
  private static final double MIN_WEIGHT = 1e9;

  private final RandomGenerator random;
  private final List<WarmPeer> peers = new ArrayList<>();
  private long refreshes;
  private Set<Pubkey> leaders = Set.of();

  WarmPeers(RandomGenerator random) {
    this.random = random;
  }

  /// Replaces the peers that are no longer in `knownPeers` or that perform badly, and fills the
  /// pool. Called once a second.
  void refresh(List<RepairPeer> knownPeers, long nowNs) {
    Map<Pubkey, RepairPeer> sparePeers = LinkedHashMap.newLinkedHashMap(knownPeers.size());
    knownPeers.forEach(peer -> sparePeers.put(peer.identity(), peer));
    peers.removeIf(
        peer -> {
          RepairPeer current = sparePeers.get(peer.contact().identity());
          return current == null || !current.repair().equals(peer.contact().repair());
        });
    peers.forEach(peer -> sparePeers.remove(peer.contact().identity()));
    peers.removeAll(
        peers.stream()
            .filter(WarmPeer::shouldBeReplaced)
            .limit(Math.min(MAX_EVICTIONS_PER_REFRESH, sparePeers.size()))
            .toList());
    if (++refreshes % REFRESHES_PER_ROTATION == 0
        && peers.size() == POOL_SIZE
        && !sparePeers.isEmpty()) {
      peers.remove(Collections.max(peers, Comparator.comparingDouble(WarmPeer::cost)));
    }
    peers.forEach(WarmPeer::decay);
    List<RepairPeer> candidates = new ArrayList<>(sparePeers.values());
    while (peers.size() < POOL_SIZE && !candidates.isEmpty()) {
      peers.add(new WarmPeer(candidates.remove(sampleByStake(candidates)), nowNs));
    }
    setLeaders(leaders);
  }

  private int sampleByStake(List<RepairPeer> candidates) {
    double remainingWeight =
        random.nextDouble() * candidates.stream().mapToDouble(WarmPeers::weight).sum();
    for (int i = candidates.size() - 1; i > 0; i--) {
      remainingWeight -= weight(candidates.get(i));
      if (remainingWeight < 0) {
        return i;
      }
    }
    return 0;
  }

  private static double weight(RepairPeer peer) {
    return Math.max(MIN_WEIGHT, (double) peer.stake());
  }

  /// Sets the current and the next leaders, which get few requests. They are exempt if the cluster
  /// does not fill the pool, or if they are most of the responsive peers: repair then needs them.
  void setLeaders(Set<Pubkey> current) {
    leaders = current;
    long responsiveLeaders =
        peers.stream().filter(peer -> peer.isResponsive() && isLeader(peer)).count();
    boolean hasSparePeers = peers.size() == POOL_SIZE && 2 * responsiveLeaders <= responsiveCount();
    peers.forEach(peer -> peer.setLeader(hasSparePeers && isLeader(peer)));
  }

  private boolean isLeader(WarmPeer peer) {
    return leaders.contains(peer.contact().identity());
  }

  /// Returns the peer for the next request, or null if all peers are at their limits.
  ///
  /// @param previous the peer that got the last request for the same shred; it is chosen only if no
  ///   other is available
  /// @param pickRandomly whether to pick a random peer instead of the fastest, which helps to find
  ///   a shred that few peers have
  @Nullable WarmPeer select(@Nullable WarmPeer previous, boolean pickRandomly, long nowNs) {
    boolean mustBeResponsive = responsiveCount() > 0;
    WarmPeer best = null;
    double bestCost = Double.POSITIVE_INFINITY;
    for (WarmPeer peer : peers) {
      if (peer.canSend(nowNs) && (peer.isResponsive() || !mustBeResponsive)) {
        double cost = pickRandomly ? random.nextDouble() : peer.cost();
        if (peer == previous) {
          cost = Double.MAX_VALUE;
        }
        if (cost < bestCost) {
          best = peer;
          bestCost = cost;
        }
      }
    }
    return best;
  }

  int responsiveCount() {
    int count = 0;
    for (WarmPeer peer : peers) {
      count += peer.isResponsive() ? 1 : 0;
    }
    return count;
  }

  List<WarmPeer> all() {
    return peers;
  }
}
