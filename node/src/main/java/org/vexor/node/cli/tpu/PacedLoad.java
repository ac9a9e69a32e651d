package org.vexor.node.cli.tpu;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.vexor.tpu.send.TpuTarget;
import org.vexor.tpu.send.TransactionSender;

/// Submits transfers to a sender at a constant rate. Not thread-safe.
public final class PacedLoad {
  /// The maximum number of transfers that are signed in advance. Further ones are signed while
  /// sending, at about 20 µs each.
  private static final int MAX_PRESIGNED = 200_000;

  /// The maximum number of attempts in progress when the rate is 0, which means unlimited.
  static final int MAX_PENDING = 8_192;

  private static final long POLL_INTERVAL_NS = 100_000;
  private static final double NS_PER_SECOND = 1e9;

  private final TransferLoad transferGenerator;
  private final List<TpuTarget> targets;
  private final int transferCount;
  private final int transfersPerSecond;
  private final Queue<byte[]> presigned = new ArrayDeque<>();
  private final int transactionBytes;

  /// Creates the load, and signs the first transfers in advance.
  ///
  /// @param transferGenerator generates the signed transfers
  /// @param targets the servers to which every transfer is sent
  /// @param transferCount the number of transfers; at least 1
  /// @param transfersPerSecond the number of transfers per second; 0 sends as fast as they are
  ///   acknowledged
  public PacedLoad(
      TransferLoad transferGenerator,
      List<TpuTarget> targets,
      int transferCount,
      int transfersPerSecond) {
    this.transferGenerator = transferGenerator;
    this.targets = List.copyOf(targets);
    this.transferCount = transferCount;
    this.transfersPerSecond = transfersPerSecond;
    while (presigned.size() < Math.min(transferCount, MAX_PRESIGNED)) {
      presigned.add(transferGenerator.next().toByteArray());
    }
    this.transactionBytes = presigned.element().length;
  }

  /// Returns the size of each transaction in bytes.
  public int transactionBytes() {
    return transactionBytes;
  }

  /// Submits all transfers, and then waits up to `timeoutSeconds` for their outcomes.
  ///
  /// @return the seconds from the first to the last submission; always positive
  public double send(TransactionSender sender, SendMeter meter, long timeoutSeconds) {
    long startNs = System.nanoTime();
    for (int sentCount = 0; sentCount < transferCount; sentCount++) {
      byte[] next =
          presigned.isEmpty() ? transferGenerator.next().toByteArray() : presigned.remove();
      awaitNextSend(sender, startNs, sentCount);
      meter.send(sender, next, targets);
    }
    double seconds = (System.nanoTime() - startNs) / NS_PER_SECOND;
    long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(timeoutSeconds);
    while (sender.counters().inProgress() > 0 && System.nanoTime() < deadlineNs) {
      LockSupport.parkNanos(POLL_INTERVAL_NS);
    }
    return Math.max(seconds, 1 / NS_PER_SECOND);
  }

  /// Waits until the next transfer is due or, at an unlimited rate, until fewer than [#MAX_PENDING]
  /// are pending.
  private void awaitNextSend(TransactionSender sender, long startNs, int sentCount) {
    if (transfersPerSecond == 0) {
      while (sender.counters().inProgress() >= MAX_PENDING) {
        LockSupport.parkNanos(POLL_INTERVAL_NS);
      }
      return;
    }
    long dueNs = startNs + (long) (sentCount * (NS_PER_SECOND / transfersPerSecond));
    long remainingNs = dueNs - System.nanoTime();
    while (remainingNs > 0) {
      LockSupport.parkNanos(remainingNs);
      remainingNs = dueNs - System.nanoTime();
    }
  }
}
