package org.vexor.node.cli.gossip;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.vexor.node.cli.CliRun;

final class GossipServeCommandTest {
  @ParameterizedTest
  @CsvSource({
    "-1, must not be negative",
    "-99999999999, too small",
    "99999999999, the maximum is 2147483647"
  })
  void rejectsSecondsOutOfRange(String seconds, String reason) {
    CliRun run =
        CliRun.of(
            "gossip", "serve", "--listen=127.0.0.1:0", "--shred-version=1", "--seconds=" + seconds);
    assertEquals(2, run.exitCode());
    assertTrue(run.err().contains(reason), run.err());
  }
}
