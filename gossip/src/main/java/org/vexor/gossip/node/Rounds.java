package org.vexor.gossip.node;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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

/// The gossip node's periodic work: push rounds, pull rounds and rotation of the active set (the
/// peers to which values are pushed).
final class Rounds {
  private static final int MAX_SENDS_PER_PUSH_ROUND = 4096;

  /// A value is not pushed if its wallclock differs from local time by more than this.
  private static final long PUSH_WINDOW_MS = 15_000;

  private static final int ROTATION_GROWTH_DIVISOR = 10;

  /// Listing the peers scans the table, so the interval between scans grows with their number:
  /// every pull round up to 250 peers, and at most one refresh period.
  private static final long SCAN_INTERVAL_MS_PER_PEER = 2;

  /// The maximum time until the next scan after a listed peer turns out to be gone.
  private static final long STALE_SCAN_DELAY_MS = 1_000;

  private final Pubkey self;
  private final GossipOptions options;
  private final CrdsTable table;
  private final PeerVerifier peerVerifier;
  private final ActiveSet activeSet;
  private final PullFilters filters;
  private final MessageOutput outbox;
  private final GossipCounters counters;
  private final GossipClock clock;
  private final ChaCha random;
  private final ArrayDeque<CrdsEntry> pushQueue = new ArrayDeque<>();
  private List<Peer> peers = List.of();
  private Optional<WeightedIndex> pullWeights = Optional.empty();
  private long nextScanMs = Long.MIN_VALUE;
  private int peersAtRotation;

  /// The entrypoints that were sent this node's contact info in the current refresh period.
  private final Set<Endpoint> announcedTo = new HashSet<>();

  private boolean initialPushQueued;

  Rounds(NodeState shared, PullFilters filters, ChaCha random) {
    this.self = shared.signer().publicKey();
    this.options = shared.options();
    this.table = shared.table();
    this.peerVerifier = shared.peerVerifier();
    this.activeSet = shared.activeSet();
    this.filters = filters;
    this.outbox = shared.outbox();
    this.counters = shared.counters();
    this.clock = shared.clock();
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

  /// Pushes queued values to the active set, stopping after [#MAX_SENDS_PER_PUSH_ROUND] value-peer
  /// pairs.
  void push(long nowMs) {
    Map<Pubkey, List<CrdsValue>> byPeer = new LinkedHashMap<>();
    int sends = 0;
    long unixMs = clock.unixMs();
    while (!pushQueue.isEmpty() && sends < MAX_SENDS_PER_PUSH_ROUND) {
      CrdsValue value = pushQueue.removeFirst().value();
      boolean isCurrent =
          Math.abs(unixMs - value.data().wallclockMs()) <= PUSH_WINDOW_MS && table.contains(value);
      if (isCurrent) {
        for (Pubkey peer : activeSet.peersFor(value.data().owner(), table.stakes())) {
          byPeer.computeIfAbsent(peer, key -> new ArrayList<>()).add(value);
          sends++;
        }
      }
    }
    byPeer.forEach(
        (peer, values) ->
            peerVerifier.address(peer, nowMs).ifPresent(to -> outbox.push(values, to)));
  }

  /// Runs a pull round: sends each filter to a stake-weighted random peer. Without peers, all
  /// filters go to the entrypoints. An entrypoint whose contact info is still unknown gets one
  /// filter per round.
  ///
  /// @param caller this node's signed contact info, which every pull request carries
  void pull(CrdsValue caller, List<Endpoint> entrypoints, long nowMs) {
    peerVerifier.retry(nowMs);
    if (nowMs >= nextScanMs) {
      scanPeers(nowMs);
    }
    List<CrdsFilter> round = filters.round(caller.length());
    for (Endpoint entrypoint : entrypoints) {
      boolean isMissing = table.ownerOfGossip(entrypoint).isEmpty();
      if (peers.isEmpty()) {
        round.forEach(filter -> sendPullRequest(filter, caller, entrypoint));
      } else if (isMissing) {
        sendPullRequest(round.getFirst(), caller, entrypoint);
      }
    }
    if (pullWeights.isPresent()) {
      WeightedIndex weights = pullWeights.get();
      for (CrdsFilter filter : round) {
        // The list may be seconds old, so its addresses may no longer be verified.
        Optional<Endpoint> to =
            peerVerifier.address(peers.get(weights.sample(random)).identity(), nowMs);
        if (to.isPresent()) {
          sendPullRequest(filter, caller, to.get());
        } else {
          nextScanMs = Math.min(nextScanMs, nowMs + STALE_SCAN_DELAY_MS);
        }
      }
    }
    rotateOnGrowth();
    table.entry(caller.label()).ifPresent(own -> announce(own.value(), entrypoints, nowMs));
  }

  private void scanPeers(long nowMs) {
    peers = peerVerifier.verifiedPeers(nowMs);
    pullWeights = peers.isEmpty() ? Optional.empty() : Optional.of(weights());
    nextScanMs =
        nowMs
            + Math.min(peers.size() * SCAN_INTERVAL_MS_PER_PEER, GossipTimers.REFRESH_INTERVAL_MS);
  }

  /// Pushes this node's contact info to each verified entrypoint once per refresh period, even if
  /// the entrypoint is not in the active set. Other nodes pull only from nodes that they know, and
  /// in a large cluster this node's few peers may be slow to relay the contact info. Until an
  /// entrypoint is verified, as after a start or an outage, it gets the push in every round, since
  /// it accepts one only after this node has answered its ping.
  ///
  /// Also queues the contact info for push once more when the active set gets its first peers.
  ///
  /// @param self the signed contact info of this node
  private void announce(CrdsValue self, List<Endpoint> entrypoints, long nowMs) {
    for (Endpoint entrypoint : entrypoints) {
      boolean isVerified =
          table
              .ownerOfGossip(entrypoint)
              .flatMap(owner -> peerVerifier.address(owner, nowMs))
              .filter(entrypoint::equals)
              .isPresent();
      if (isVerified ? announcedTo.add(entrypoint) : !entrypoint.equals(options.gossip())) {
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
    while (peers.size() > peersAtRotation + peersAtRotation / ROTATION_GROWTH_DIVISOR) {
      peersAtRotation += Math.max(1, peersAtRotation / ROTATION_GROWTH_DIVISOR);
      rotate();
    }
  }

  /// Returns the sampling weights of [#peers]. A weight grows with the smaller of the peer's stake
  /// and this node's, since staked peers are more likely to have the missing values.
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

  private void sendPullRequest(CrdsFilter filter, CrdsValue caller, Endpoint to) {
    boolean isSelf = to.equals(options.gossip());
    if (!isSelf) {
      outbox.pullRequest(new GossipMessage.PullRequest(filter, caller), to);
    }
  }

  /// Begins a refresh period.
  void refresh() {
    announceAgain();
    rotate();
  }

  /// Lets the next pull round push this node's contact info to the entrypoints. After an outage,
  /// all peers of the active set may have expired.
  void announceAgain() {
    announcedTo.clear();
  }

  private void rotate() {
    activeSet.rotate(peers.stream().map(Peer::identity).toList(), table.stakes());
  }

  /// Returns the number of verified peers as of the last scan.
  int peerCount() {
    return peers.size();
  }

  /// Returns a random offset below `periodMs`, so that nodes started together do not run in
  /// lockstep.
  long randomOffset(long periodMs) {
    return Uniform.single(random, periodMs);
  }
}
