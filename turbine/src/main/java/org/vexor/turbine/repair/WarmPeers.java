package org.vexor.turbine.repair;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.vexor.solana.Pubkey;

/// The few dozen peers that repair uses, sampled by stake. A peer drops requests until its ping has
/// been answered, so peers are contacted in advance and kept while they perform well. Not
/// thread-safe.
final class WarmPeers {
  static final int SIZE = 48;

  /// The slowest peer is replaced once in this many refreshes.
  private static final int REFRESHES_PER_ROTATION = 10;

  private static final int MAX_EVICTIONS = 8;

  /// The weight of an unstaked peer: 1 SOL.
  private static final double MIN_WEIGHT = 1e9;

  private final RandomGenerator random;
  private final List<WarmPeer> peers = new ArrayList<>();
  private long refreshes;

  WarmPeers(RandomGenerator random) {
    this.random = random;
  }

  /// Replaces peers that left or perform badly. Called once a second.
  void refresh(List<RepairPeer> known, long nowNs) {
    Map<Pubkey, RepairPeer> unused = LinkedHashMap.newLinkedHashMap(known.size());
    known.forEach(peer -> unused.put(peer.identity(), peer));
    peers.removeIf(
        peer -> {
          RepairPeer current = unused.get(peer.contact().identity());
          return current == null || !current.repair().equals(peer.contact().repair());
        });
    peers.forEach(peer -> unused.remove(peer.contact().identity()));
    peers.removeAll(
        peers.stream()
            .filter(WarmPeer::shouldBeReplaced)
            .limit(Math.min(MAX_EVICTIONS, unused.size()))
            .toList());
    if (++refreshes % REFRESHES_PER_ROTATION == 0 && peers.size() == SIZE && !unused.isEmpty()) {
      peers.remove(Collections.max(peers, Comparator.comparingDouble(WarmPeer::cost)));
    }
    peers.forEach(WarmPeer::decay);
    List<RepairPeer> candidates = new ArrayList<>(unused.values());
    while (peers.size() < SIZE && !candidates.isEmpty()) {
      peers.add(new WarmPeer(candidates.remove(draw(candidates)), nowNs));
    }
  }

  private int draw(List<RepairPeer> candidates) {
    double left = random.nextDouble() * candidates.stream().mapToDouble(WarmPeers::weight).sum();
    for (int i = candidates.size() - 1; i > 0; i--) {
      left -= weight(candidates.get(i));
      if (left < 0) {
        return i;
      }
    }
    return 0;
  }

  private static double weight(RepairPeer peer) {
    return Math.max(MIN_WEIGHT, (double) peer.stake());
  }

  /// The peer for the next request; null while all are at their limits.
  ///
  /// @param previous was sent the last request for the same shred, and is avoided
  /// @param pickRandomly picks at random instead of the fastest, to find a shred that few peers
  ///   have
  @Nullable WarmPeer select(@Nullable WarmPeer previous, boolean pickRandomly, long nowNs) {
    boolean mustBeResponsive = responsive() > 0;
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

  int responsive() {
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
