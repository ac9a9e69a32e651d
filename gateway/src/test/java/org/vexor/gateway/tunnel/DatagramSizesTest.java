package org.vexor.gateway.tunnel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.vexor.masque.uri.UdpTarget;

final class DatagramSizesTest {
  private final DatagramSizes sizes = new DatagramSizes();

  @Test
  void reportsTheMaximumSizeOnceItIsStable() {
    int[] found = {0, 0, 1_154, 1_406, 1_406, 1_406, 0, 0, 1_406, 1_406, 1_354, 1_354};
    int[] reported = {0, 0, 0, 0, 1_406, 0, 0, 0, 0, 0, 0, 1_354};
    for (int sample = 0; sample < found.length; sample++) {
      OptionalInt expected =
          reported[sample] == 0 ? OptionalInt.empty() : OptionalInt.of(reported[sample]);
      assertEquals(expected, sizes.sample(found[sample]), "look " + sample);
    }
  }

  @Test
  void rateLimitsOversizeWarnings() {
    long firstNs = Long.MAX_VALUE - 5;
    assertTrue(sizes.isWarningDue(firstNs));
    assertFalse(sizes.isWarningDue(firstNs + TimeUnit.SECONDS.toNanos(9)));
    assertTrue(sizes.isWarningDue(firstNs + TimeUnit.SECONDS.toNanos(10)));
    String line = DatagramSizes.dropWarning(UdpTarget.of("192.0.2.7:51820"), 1_452, 1_406);
    assertTrue(line.contains("1452") && line.contains("1406") && line.contains("MTU = 1374"), line);
  }
}
