package org.vexor.bench.mainnet;

import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import org.vexor.gossip.crds.SocketKey;

/// Turbine as an unstaked node sees it: each shred arrives a Poisson-distributed number of times,
/// each copy from a random staked peer and with its own delay. Not thread-safe.
final class Turbine {
  static final int MAX_JITTER_MS = 80;

  private final Network network;
  private final GossipPeers peers;
  private final Timeline timeline;
  private final double loss;
  private final Deque<Block> pending;
  private final SplittableRandom random = new SplittableRandom(3);
  private final Map<Long, Long> needingRepair = new HashMap<>();

  Turbine(Network network, GossipPeers peers, Chain chain, Timeline timeline, double loss) {
    this.network = network;
    this.peers = peers;
    this.timeline = timeline;
    this.loss = loss;
    pending = new ArrayDeque<>(chain.produced().values());
  }

  void poll() {
    while (!pending.isEmpty() && timeline.startOf(pending.element().slot()) <= timeline.nowMs()) {
      Block block = pending.remove();
      if (!timeline.isWithheld(block.slot())) {
        peers.nodeAddress(SocketKey.TVU).ifPresent(tvu -> broadcast(block, tvu));
      }
    }
  }

  /// For each slot with an unrecoverable FEC set, when its last shred was due.
  Map<Long, Long> needingRepair() {
    return needingRepair;
  }

  private void broadcast(Block block, InetSocketAddress tvu) {
    long lastMs = 0;
    boolean recoverable = true;
    for (int set = 0; set < block.sets(); set++) {
      long producedMs =
          timeline.startOf(block.slot()) + Math.ceilDiv((set + 1) * Timeline.SLOT_MS, block.sets());
      var delivered = new BitSet(Block.SET_SHREDS);
      for (int position = 0; position < Block.SET_SHREDS; position++) {
        // Knuth's Poisson sampler; the probability of no copy is the loss.
        for (double product = random.nextDouble(); product > loss; product *= random.nextDouble()) {
          long dueMs = producedMs + random.nextInt(MAX_JITTER_MS + 1);
          network.send(
              peers.socket(random.nextInt(Validators.STAKED)),
              block.shred(set, position),
              tvu,
              dueMs - timeline.nowMs());
          lastMs = Math.max(lastMs, dueMs);
          delivered.set(position);
        }
      }
      recoverable &= delivered.cardinality() >= Block.SET_DATA_SHREDS;
    }
    if (!recoverable) {
      needingRepair.put(block.slot(), lastMs);
    }
  }
}
