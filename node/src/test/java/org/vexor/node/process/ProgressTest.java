package org.vexor.node.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import org.junit.jupiter.api.Test;

final class ProgressTest {
  private long nowNs;

  @Test
  void appearsAfterASecondAndIsErased() {
    var terminal = new ByteArrayOutputStream();
    try (var progress =
        new Progress("slots", 8, new PrintStream(terminal, false, UTF_8), () -> nowNs)) {
      progress.add(1);
      assertEquals(0, terminal.size());
      nowNs = 2_000_000_000;
      progress.add(1);
    }
    // 2 of 8 slots are done. A carriage return followed by ESC [K erases the line.
    assertEquals("\r\033[K2 slots (25 %), 2 s\r\033[K", terminal.toString(UTF_8));
  }
}
