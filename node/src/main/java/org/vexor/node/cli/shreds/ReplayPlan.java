package org.vexor.node.cli.shreds;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/// The datagrams that a replay sends, after injected loss and reordering.
///
/// @param datagrams the datagrams in sending order; the arrays are shared, and must not be modified
/// @param lost the number of datagrams removed by injected packet loss
public record ReplayPlan(List<byte[]> datagrams, int lost) {
  public ReplayPlan {
    datagrams = List.copyOf(datagrams);
  }

  /// Applies loss and reordering to a capture. Equal arguments give equal plans.
  ///
  /// @param loss the probability, from 0 to 1, that a datagram is removed
  public static ReplayPlan create(List<byte[]> capture, double loss, boolean shuffle, long seed) {
    if (!(loss >= 0 && loss <= 1)) {
      throw new IllegalArgumentException("loss " + loss + " is not between 0 and 1");
    }
    var random = new Random(seed);
    var kept = new ArrayList<byte[]>(capture.size());
    for (byte[] datagram : capture) {
      if (random.nextDouble() >= loss) {
        kept.add(datagram);
      }
    }
    if (shuffle) {
      Collections.shuffle(kept, random);
    }
    return new ReplayPlan(kept, capture.size() - kept.size());
  }
}
