package org.vexor.masque.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SilenceDetectorTest {
  @ParameterizedTest
  @CsvSource({
    "responses stop, 1, 20, 33",
    "a handshake is retried, 5, 20, 35",
    "one-way traffic, 1, 0, 0",
    "rare keep-alives, 25, 50, 0",
    "responses continue, 1, 200, 0"
  })
  void reportsOnlySteadyTrafficWhoseResponsesStop(
      String flow, int intervalSeconds, int lastResponseSeconds, int expectedSeconds) {
    var detector = new SilenceDetector();
    int detectedSeconds = 0;
    for (int now = 0; now < 200 && detectedSeconds == 0; now += intervalSeconds) {
      if (detector.onSent(Math.min(now, lastResponseSeconds), TimeUnit.SECONDS.toNanos(now))) {
        detectedSeconds = now;
      }
    }
    assertEquals(expectedSeconds, detectedSeconds, flow);
  }
}
