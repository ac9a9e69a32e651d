package org.vexor.bench.stream;

import static org.vexor.turbine.shred.ShredLayout.SET_SHREDS;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import org.vexor.turbine.shred.ShredView;

/// How the shreds of a leader reach a node. Loss and jitter are estimates, not measurements.
enum Arrival {
  DIRECT("Direct feed in order", 0, 0),
  LIGHT_LOSS("Turbine, 5 % loss, 20 ms jitter", 0.05, 20_000_000),
  HEAVY_LOSS("Turbine, 37 % loss, 80 ms jitter", 0.37, 80_000_000);

  /// Mainnet's mean interval between FEC sets: 18 in 214 ms.
  static final long SET_NS = 214_000_000 / 18;

  /// The time of one shred at 1 Gbit/s.
  private static final long SHRED_NS = 10_000;

  /// When repair supplies the lost data shreds of a set that cannot be recovered.
  private static final long REPAIR_NS = 230_000_000;

  /// A shred, and when it is due.
  @SuppressWarnings("ArrayRecordComponent") // instances are never compared
  record Packet(long dueNs, byte[] shred) {}

  final String label;
  private final double loss;
  private final long jitterNs;

  Arrival(String label, double loss, long jitterNs) {
    this.label = label;
    this.loss = loss;
    this.jitterNs = jitterNs;
  }

  /// Returns the packets in the order of their arrival. A leader sends all FEC sets of a batch at
  /// once, each with its data shreds first.
  List<Packet> schedule(List<byte[]> shreds, SplittableRandom random) {
    List<Packet> packets = new ArrayList<>();
    var view = new ShredView();
    int batchStart = 0;
    for (int end = MixedBlocks.SET_SHREDS; end <= shreds.size(); end += MixedBlocks.SET_SHREDS) {
      byte[] lastData = shreds.get(end - SET_SHREDS - 1);
      var _ = view.parse(lastData, 0, lastData.length);
      if (view.isDataComplete()) {
        long sentNs = end / MixedBlocks.SET_SHREDS * SET_NS;
        for (int set = batchStart; set < end; set += MixedBlocks.SET_SHREDS) {
          addSet(
              shreds.subList(set, set + MixedBlocks.SET_SHREDS),
              sentNs + (set - batchStart) * SHRED_NS,
              random,
              packets);
        }
        batchStart = end;
      }
    }
    packets.sort(Comparator.comparingLong(Packet::dueNs));
    return packets;
  }

  private void addSet(List<byte[]> set, long sentNs, SplittableRandom random, List<Packet> out) {
    List<Packet> repaired = new ArrayList<>();
    int sizeBefore = out.size();
    for (int i = 0; i < set.size(); i++) {
      if (random.nextDouble() >= loss) {
        out.add(new Packet(sentNs + i * SHRED_NS + random.nextLong(jitterNs + 1), set.get(i)));
      } else if (i < SET_SHREDS) {
        repaired.add(new Packet(sentNs + REPAIR_NS, set.get(i)));
      }
    }
    if (out.size() - sizeBefore < SET_SHREDS) {
      out.addAll(repaired);
    }
  }
}
