package org.vexor.quic;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests [AsyncSemaphore], an asynchronous semaphore in which `acquire` takes a permit and
/// `release` returns one.
final class AsyncSemaphoreTest {
  private final List<String> started = new ArrayList<>();
  private final AsyncSemaphore semaphore = new AsyncSemaphore(2, Runnable::run);

  private void submit(String... names) {
    for (String name : names) {
      semaphore.acquire(() -> started.add(name));
    }
  }

  @Test
  void startsWaitingTasksInOrderAsPermitsAreReleased() {
    submit("a", "b", "c", "d");
    assertEquals(List.of("a", "b"), started);
    semaphore.release();
    assertEquals(List.of("a", "b", "c"), started, "tasks start in submission order");
    semaphore.release();
    semaphore.release();
    submit("e", "f");
    assertEquals(List.of("a", "b", "c", "d", "e"), started, "d and e get the released permits");
    semaphore.release();
    assertEquals("f", started.getLast());
  }
}
