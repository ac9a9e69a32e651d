package org.vexor.tpu.send;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.vexor.solana.Pubkey;
import org.vexor.solana.Signature;

final class AttemptQueueTest {
  private static final TpuTarget TARGET =
      new TpuTarget(Pubkey.ZERO, new InetSocketAddress(InetAddress.getLoopbackAddress(), 1));

  private final AttemptQueue queue = new AttemptQueue(3);

  private static Attempt attempt(Priority priority, long queuedNs) {
    var request =
        SendRequest.of(Signature.of(new byte[Signature.LENGTH]), new byte[1], 1)
            .withPriority(priority)
            .withTargets(List.of(TARGET));
    return new Attempt(
        new PendingTransaction(request, queuedNs), TARGET, request.transaction(), queuedNs, 0);
  }

  @Test
  void pollsByPriority() {
    Attempt low = attempt(Priority.LOW, 1);
    Attempt normal = attempt(Priority.NORMAL, 2);
    Attempt high = attempt(Priority.HIGH, 3);
    assertTrue(queue.offer(low) && queue.offer(normal) && queue.offer(high));
    assertFalse(
        queue.offer(attempt(Priority.HIGH, 4)), "a full queue must refuse a fourth attempt");
    assertEquals(high, queue.poll());
    assertEquals(normal, queue.poll());
    assertEquals(low, queue.poll());
    assertNull(queue.poll());
    assertTrue(queue.isEmpty());
  }

  @Test
  void pollOlderIgnoresPriority() {
    Attempt old = attempt(Priority.LOW, 10);
    Attempt recent = attempt(Priority.HIGH, 30);
    assertTrue(queue.offer(recent) && queue.offer(old));
    assertEquals(old, queue.pollOlder(20));
    assertNull(queue.pollOlder(20));
    assertEquals(1, queue.size());
  }
}
