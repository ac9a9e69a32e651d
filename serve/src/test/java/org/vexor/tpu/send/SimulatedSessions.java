package org.vexor.tpu.send;

import java.lang.reflect.Field;
import java.util.function.Consumer;
import org.vexor.solana.Signature;

/// Takes attempts from the queues of a [QuicSender] that has no connections, as its sessions would.
public final class SimulatedSessions {
  private final TargetQueues queues;

  public SimulatedSessions(QuicSender sender) {
    try {
      Field field = QuicSender.class.getDeclaredField("targetQueues");
      field.setAccessible(true);
      queues = (TargetQueues) field.get(sender);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("QuicSender has changed", e);
    }
  }

  /// Passes up to `count` attempts to `leader`, which acknowledges them.
  public void send(TpuTarget target, int count, Consumer<Signature> leader) {
    TargetQueue queue = queues.queueFor(target);
    for (int sent = 0; sent < count; ) {
      SendAttempt attempt = queue.waiting().poll();
      if (attempt == null) {
        return;
      } else if (!attempt.isWanted()) {
        queue.counters().onLost(attempt, LossReason.NO_LONGER_WANTED, "");
      } else {
        sent++;
        leader.accept(Signature.of(attempt.bytes(), 1));
        queue.counters().onSent(attempt, attempt.queuedNs);
        queue.counters().onAcknowledged(attempt, 0);
      }
    }
  }
}
