package org.vexor.node.cli.shreds;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashSet;
import java.util.List;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.DoubleRange;
import org.junit.jupiter.api.Test;

final class ReplayPlanTest {
  private static final List<byte[]> CAPTURE =
      IntStream.range(0, 1000).mapToObj(i -> new byte[] {(byte) i, (byte) (i >> 8)}).toList();

  /// Returns each datagram's index in [#CAPTURE]. A datagram's payload is that index, as a 16-bit
  /// little-endian number.
  private static List<Integer> indexes(List<byte[]> datagrams) {
    return datagrams.stream()
        .map(datagram -> (datagram[0] & 0xff) | (datagram[1] & 0xff) << 8)
        .toList();
  }

  private static List<Integer> plannedIndexes(double loss, boolean shuffle, long seed) {
    return indexes(ReplayPlan.create(CAPTURE, loss, shuffle, seed).datagrams());
  }

  @Property(tries = 50)
  void countsAddUpAndTheSeedDeterminesThePlan(
      @ForAll @DoubleRange(min = 0, max = 1) double loss,
      @ForAll boolean shuffle,
      @ForAll long seed) {
    List<Integer> kept = plannedIndexes(loss, shuffle, seed);
    assertEquals(
        CAPTURE.size(), kept.size() + ReplayPlan.create(CAPTURE, loss, shuffle, seed).lost());
    assertEquals(kept.size(), new HashSet<>(kept).size(), "no datagram may appear twice");
    assertEquals(kept, plannedIndexes(loss, shuffle, seed));
  }

  @Test
  void withoutLossAndShuffleTheOrderIsKept() {
    assertEquals(indexes(CAPTURE), plannedIndexes(0, false, 7));
  }

  @Test
  void shufflingPermutesTheDatagrams() {
    List<Integer> shuffled = plannedIndexes(0, true, 7);
    assertNotEquals(indexes(CAPTURE), shuffled);
    assertEquals(indexes(CAPTURE), shuffled.stream().sorted().toList());
  }

  @Test
  void losesAboutTheGivenFraction() {
    int lost = ReplayPlan.create(CAPTURE, 0.3, false, 7).lost();
    assertTrue(lost > 220 && lost < 380, "about 300 of 1000 must be lost: " + lost);
    assertEquals(1000, ReplayPlan.create(CAPTURE, 1, false, 7).lost());
  }

  @Test
  void rejectsALossOutOfRange() {
    for (double loss : new double[] {-0.1, 1.1, Double.NaN}) {
      assertThrows(
          IllegalArgumentException.class,
          () -> ReplayPlan.create(CAPTURE, loss, false, 1),
          "loss " + loss);
    }
  }
}
