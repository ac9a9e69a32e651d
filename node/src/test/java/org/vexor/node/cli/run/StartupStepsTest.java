package org.vexor.node.cli.run;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class StartupStepsTest {
  private long nowNs;
  private final StartupSteps steps = new StartupSteps(() -> nowNs);

  private void waitFor(String reason, int seconds) {
    steps.update(Optional.of(reason).filter(text -> !text.isEmpty()));
    nowNs += TimeUnit.SECONDS.toNanos(seconds);
  }

  @Test
  void theAttemptsOfOneWaitAreOneStep() {
    waitFor("proxy: connecting", 1);
    waitFor("proxy: timeout", 2);
    waitFor("", 10);
    waitFor("RPC: timeout", 4);
    waitFor("RPC: a: Connection refused", 5);
    assertEquals(
        """
        [{"subject":"proxy","detail":"","done":true,"seconds":3},\
        {"subject":"RPC","detail":"a: Connection refused","done":false,"seconds":9}]\
        """,
        steps.get().toString());
  }

  @Test
  void keepsTheLatestSteps() {
    for (int i = 0; i < 100; i++) {
      waitFor("step " + i, 1);
    }
    assertEquals(16, steps.get().size());
    assertEquals("step 99", steps.get().at("/15/subject").asText());
  }
}
