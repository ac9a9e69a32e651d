package org.vexor.gossip.node;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.vexor.gossip.crds.CrdsValue;
import org.vexor.gossip.filter.CrdsFilter;
import org.vexor.gossip.message.GossipMessage;
import org.vexor.gossip.ping.Peer;
import org.vexor.gossip.pull.PullFilters;
import org.vexor.gossip.push.ActiveSet;
import org.vexor.gossip.table.CrdsEntry;
import org.vexor.gossip.table.CrdsTable;
import org.vexor.gossip.table.Stakes;
import org.vexor.packet.Endpoint;
import org.vexor.solana.Pubkey;
import org.vexor.solana.random.ChaCha;
import org.vexor.solana.random.Uniform;
import org.vexor.solana.random.WeightedIndex;

/// The node's periodic work: push rounds, pull rounds and rotation of the active set.
final class Rounds {
  private static final int MAXIMUM_SENDS = 4096;
  private static final long PUSH_WINDOW_MS = 15_000;
  private static final int GROWTH_DIVISOR = 10;

  private final Pubkey self;
  private final GossipOptions options;
  private final CrdsTable table;
  private final PeerVerifier contacts;
  private final ActiveSet activeSet;
  private final PullFilters filters;
  private final Outbox outbox;
  private final GossipCounters counters;
  private final ChaCha random;
  private final ArrayDeque<CrdsEntry> pushQueue = new ArrayDeque<>();
  private List<Peer> peers = List.of();
  private int peersAtRotation;
  private final Set<Endpoint> announcedTo = new HashSet<>();
  private boolean initialPushQueued;

  Rounds(NodeState shared, PullFilters filters, ChaCha random) {
    this.self = shared.signer().publicKey();
    this.options = shared.options();
    this.table = shared.table();
    this.contacts = shared.contacts();
    this.activeSet = shared.activeSet();
    this.filters = filters;
    this.outbox = shared.outbox();
    this.counters = shared.counters();
    this.random = random;
  }

  /// Queues a value for the next push round, dropping the oldest if the queue is full.
  void pushQueue(CrdsEntry entry) {
    if (pushQueue.size() >= options.pushQueue()) {
      pushQueue.removeFirst();
      counters.count(GossipCount.PUSH_QUEUE_FULL);
    }
    pushQueue.addLast(entry);
  }

  /// Pushes queued values to the active set, stopping after [#MAXIMUM_SENDS] value-peer pairs.
  void push(long nowMs) {
    Map<Pubkey, List<CrdsValue>> byPeer = new LinkedHashMap<>();
    int sends = 0;
    while (!pushQueue.isEmpty() && sends < MAXIMUM_SENDS) {
      CrdsValue value = pushQueue.removeFirst().value();
      boolean isCurrent =
          Math.abs(nowMs - value.data().wallclockMs()) <= PUSH_WINDOW_MS && table.isHere(value);
      if (isCurrent) {
        for (Pubkey peer : activeSet.peersFor(value.data().owner(), table.stakes())) {
          byPeer.computeIfAbsent(peer, key -> new ArrayList<>()).add(value);
          sends++;
        }
      }
    }
    byPeer.forEach(
        (peer, values) -> contacts.address(peer, nowMs).ifPresent(to -> outbox.push(values, to)));
  }

  /// Sends each filter of a pull round to a stake-weighted random peer. Without peers, all filters
  /// go to the entrypoints. An entrypoint whose contact info is still unknown gets one filter per
  /// round.
  void pull(CrdsValue caller, List<Endpoint> entrypoints, long nowMs) {
    contacts.retry(nowMs);
    peers = contacts.verifiedPeers(nowMs);
    List<CrdsFilter> round = filters.round(caller.length());
    for (Endpoint entrypoint : entrypoints) {
      boolean isMissing = table.ownerOfGossip(entrypoint).isEmpty();
      if (peers.isEmpty()) {
        round.forEach(filter -> request(filter, caller, entrypoint));
      } else if (isMissing) {
        request(round.getFirst(), caller, entrypoint);
      }
    }
    if (!peers.isEmpty()) {
      WeightedIndex weights = weights();
      for (CrdsFilter filter : round) {
        request(filter, caller, peers.get(weights.sample(random)).address());
      }
    }
    rotateOnGrowth();
    table.entry(caller.label()).ifPresent(own -> announce(own.value(), entrypoints, nowMs));
  }

  /// Pushes our contact info to the entrypoints once per refresh, even if they are not in the
  /// active set. No peer pulls from a node that it does not know, and in a large cluster our few
  /// peers may be slow to relay the contact info. Also queues the contact info again when the
  /// active set gets its first peers.
  private void announce(CrdsValue self, List<Endpoint> entrypoints, long nowMs) {
    for (Endpoint entrypoint : entrypoints) {
      boolean isVerified =
          table
              .ownerOfGossip(entrypoint)
              .flatMap(owner -> contacts.address(owner, nowMs))
              .filter(entrypoint::equals)
              .isPresent();
      if (isVerified && announcedTo.add(entrypoint)) {
        outbox.push(List.of(self), entrypoint);
      }
    }
    if (!initialPushQueued && !activeSet.peersFor(this.self, table.stakes()).isEmpty()) {
      initialPushQueued = true;
      table.entry(self.label()).ifPresent(this::pushQueue);
    }
  }

  /// Rotates the active set once for each 10% growth in peers. Otherwise the peers found in the
  /// first second would stay in it for minutes, and later ones would receive no pushes.
  private void rotateOnGrowth() {
    if (!activeSet.isFilled()) {
      rotate();
    }
    while (peers.size() > peersAtRotation + peersAtRotation / GROWTH_DIVISOR) {
      peersAtRotation += Math.max(1, peersAtRotation / GROWTH_DIVISOR);
      rotate();
    }
  }

  /// Weights peers by the smaller of their stake and ours, since staked peers are more likely to
  /// have what we are missing.
  private WeightedIndex weights() {
    Stakes stakes = table.stakes();
    long own = stakes.lamports(self);
    long[] weights = new long[peers.size()];
    for (int i = 0; i < weights.length; i++) {
      long bucket = Stakes.bucket(Math.min(own, stakes.lamports(peers.get(i).identity())));
      weights[i] = (bucket + 1) * (bucket + 1);
    }
    return WeightedIndex.of(weights);
  }

  private void request(CrdsFilter filter, CrdsValue caller, Endpoint to) {
    boolean isSelf = to.equals(options.gossip());
    if (!isSelf) {
      outbox.pullRequest(new GossipMessage.PullRequest(filter, caller), to);
    }
  }

  /// Rotates the active set, and lets the next pull round push our contact info to the entrypoints
  /// again.
  void refresh() {
    announcedTo.clear();
    rotate();
  }

  private void rotate() {
    activeSet.rotate(peers.stream().map(Peer::identity).toList(), table.stakes());
  }

  /// Returns the number of verified peers as of the last pull round.
  int peerCount() {
    return peers.size();
  }

  /// Returns a random offset below `periodMs`, so that nodes started together do not run in
  /// lockstep.
  long phase(long periodMs) {
    return Uniform.single(random, periodMs);
  }
}
