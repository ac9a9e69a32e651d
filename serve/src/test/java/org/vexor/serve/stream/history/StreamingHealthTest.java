package org.vexor.serve.stream.history;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.vexor.serve.stream.TestResolvers;
import org.vexor.turbine.entries.StreamLock;
import org.vexor.turbine.store.ChainEntry;

final class StreamingHealthTest {
  private final EventHistory history =
      new EventHistory(
          Optional.empty(),
          TestResolvers.offline(),
          () -> Long.MAX_VALUE,
          _ -> false,
          1 << 20,
          Runnable::run,
          new StreamLock(() -> 0),
          Runnable::run);

  @ParameterizedTest
  @CsvSource({"10, false", "9, false", "1, true", "0, true"})
  void mostBlocksMustBeReadable(int unreadableOfTen, boolean isWorking) {
    for (long slot = 0; slot < 200; slot++) {
      history.live().started(slot, slot - 1);
      if (slot % 10 < unreadableOfTen) {
        history.live().abandoned(slot);
        history.live().gap(new ChainEntry.Gap(slot, slot, ChainEntry.Reason.UNREADABLE));
      } else {
        history.live().finished(slot, Optional.empty());
      }
      history.tick();
    }
    assertEquals(isWorking, history.problem().isEmpty(), () -> history.problem().toString());
  }
}
