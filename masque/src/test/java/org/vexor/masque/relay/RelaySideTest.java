package org.vexor.masque.relay;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RelaySideTest {
  @ParameterizedTest
  @CsvSource({"0, 2", "4000000, 252", "1000000000000, 600"})
  void lingersAsLongAsTheManualSays(long bytesWritten, long seconds) {
    assertEquals(seconds, RelaySide.lingerSeconds(bytesWritten));
  }
}
