package org.vexor.bench.mainnet;

import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;

/// Turbine as an unstaked node sees it: each shred arrives a Poisson-distributed number of times,
/// each copy from a random staked peer and with its own delay. A peer sends only while it knows the
/// node's TVU. Not thread-safe.
final class Turbine {
  static final int MAX_JITTER_MS = 80;

  private final Network network;
  private final GossipPeers peers;
  private final Timeline timeline;
  private final double loss;
  private final Deque<Block> pending;
  private final SplittableRandom random = new SplittableRandom(3);
  private final Map<Long, Long> needingRepair = new HashMap<>();
  private final List<Long> recoverableSlots = new ArrayList<>();
  private long resumedMs = Timeline.NEVER;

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
        broadcast(block);
      }
    }
  }

  /// For each slot with an unrecoverable FEC set, when its last shred was due.
  Map<Long, Long> needingRepair() {
    return needingRepair;
  }

  /// The slots of which enough shreds were sent to recover the block without repair.
  List<Long> recoverableSlots() {
    return recoverableSlots;
  }

  /// When the first shred after the outage was due, or [Timeline#NEVER].
  long resumedMs() {
    return resumedMs;
  }

  private void broadcast(Block block) {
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
          int sender = random.nextInt(Validators.STAKED);
          Optional<InetSocketAddress> tvu = peers.tvu(sender);
          if (tvu.isPresent()) {
            network.send(
                peers.socket(sender),
                block.shred(set, position),
                tvu.get(),
                dueMs - timeline.nowMs());
            lastMs = Math.max(lastMs, dueMs);
            delivered.set(position);
            if (dueMs >= timeline.outage.toMs()) {
              resumedMs = Math.min(resumedMs, dueMs);
            }
          }
        }
      }
      recoverable &= delivered.cardinality() >= Block.SET_DATA_SHREDS;
    }
    if (recoverable) {
      recoverableSlots.add(block.slot());
    } else {
      needingRepair.put(block.slot(), lastMs);
    }
  }
}
