package org.vexor.gossip.push;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.vexor.gossip.filter.Bloom;
import org.vexor.gossip.table.Stakes;
import org.vexor.solana.Pubkey;
import org.vexor.solana.random.ChaCha;
import org.vexor.solana.random.WeightedShuffle;

/// The peers to which values are pushed. There is one entry (a set of peers) per stake bucket, so
/// that values signed by highly staked nodes, their "origins", travel through highly staked peers
/// (agave gossip/src/push_active_set.rs). Not thread-safe.
public final class ActiveSet {
  /// Maximum number of peers to which a value is pushed.
  public static final int FANOUT = 9;

  /// Number of peers per entry.
  public static final int PEERS = FANOUT + 3;

  private static final double BLOOM_FALSE_POSITIVE_RATE = 0.1;
  private static final int BLOOM_MAX_BITS = 32_768;
  private static final int BLOOM_MIN_ITEMS = 8192;

  private final Pubkey self;
  private final ChaCha random;
  private final WeightedShuffle shuffle = new WeightedShuffle();

  /// Indexed by stake bucket. Each entry maps its peers, oldest first, to a Bloom filter of the
  /// origins that the peer has pruned.
  private final List<Map<Pubkey, Bloom>> entries = new ArrayList<>();

  public ActiveSet(Pubkey self, ChaCha random) {
    this.self = self;
    this.random = random;
  }

  /// Fills entries that are short of peers, and replaces the oldest peer of each full one.
  ///
  /// @param peers the candidates, excluding this node
  public void rotate(List<Pubkey> peers, Stakes stakes) {
    // An origin's stake is capped at this node's stake, so no higher bucket is needed.
    int bucketCount = Stakes.bucket(stakes.lamports(self)) + 1;
    while (entries.size() < bucketCount) {
      entries.add(new LinkedHashMap<>());
    }
    long[] weights = new long[peers.size()];
    for (int entry = 0; entry < entries.size(); entry++) {
      for (int i = 0; i < weights.length; i++) {
        long bucket = Math.min(Stakes.bucket(stakes.lamports(peers.get(i))), entry);
        weights[i] = (bucket + 1) * (bucket + 1);
      }
      shuffle.weights(weights, weights.length);
      rotate(entries.get(entry), peers);
    }
  }

  private void rotate(Map<Pubkey, Bloom> entry, List<Pubkey> peers) {
    int items = Math.max(BLOOM_MIN_ITEMS, peers.size());
    int wanted = entry.size() < PEERS ? PEERS : PEERS + 1;
    for (int i = shuffle.next(random);
        i != WeightedShuffle.EXHAUSTED && entry.size() < wanted;
        i = shuffle.next(random)) {
      Pubkey peer = peers.get(i);
      if (!entry.containsKey(peer)) {
        Bloom pruned = Bloom.random(items, BLOOM_FALSE_POSITIVE_RATE, BLOOM_MAX_BITS, random);
        pruned.add(peer); // never push a peer its own values
        entry.put(peer, pruned);
      }
    }
    Iterator<Pubkey> oldest = entry.keySet().iterator();
    while (entry.size() > PEERS) {
      oldest.next();
      oldest.remove();
    }
  }

  /// Returns whether every entry has [#PEERS] peers.
  public boolean isFilled() {
    return !entries.isEmpty() && entries.stream().allMatch(entry -> entry.size() == PEERS);
  }

  /// Stops pushing values of `origins` to `peer`. This node's own values cannot be pruned.
  public void prune(Pubkey peer, List<Pubkey> origins, Stakes stakes) {
    for (Pubkey origin : origins) {
      Bloom pruned = entryOf(origin, stakes).get(peer);
      if (pruned != null && !origin.equals(self)) {
        pruned.add(origin);
      }
    }
  }

  /// Returns up to [#FANOUT] peers to which a value of `origin` is pushed.
  public List<Pubkey> peersFor(Pubkey origin, Stakes stakes) {
    var chosen = new ArrayList<Pubkey>(FANOUT);
    for (Map.Entry<Pubkey, Bloom> peer : entryOf(origin, stakes).entrySet()) {
      boolean wanted = origin.equals(self) || !peer.getValue().contains(origin);
      if (wanted && chosen.size() < FANOUT) {
        chosen.add(peer.getKey());
      }
    }
    return chosen;
  }

  private Map<Pubkey, Bloom> entryOf(Pubkey origin, Stakes stakes) {
    long stake = Math.min(stakes.lamports(self), stakes.lamports(origin));
    int bucket = Stakes.bucket(stake);
    return bucket < entries.size() ? entries.get(bucket) : Map.of();
  }
}
