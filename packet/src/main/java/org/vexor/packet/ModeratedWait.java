package org.vexor.packet;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/// Blocks an engine's thread between duty cycles (calls of [PacketEngine#doWork]), and batches
/// wake-ups at high packet rates, as a NIC's interrupt moderation does.
///
/// A wake-up costs more than receiving a packet. From 25,000 packets per second upward, the thread
/// therefore pauses for up to 50 µs, plus the kernel's timer slack, instead of waking for the next
/// packet. At lower rates, or if no packet arrived during the last pause, it waits in
/// [PacketEngine#await], which returns as soon as a packet arrives. Not thread-safe.
public final class ModeratedWait {
  private static final long PAUSE_NS = TimeUnit.MICROSECONDS.toNanos(50);

  /// The minimum interval over which the packet rate is measured. It is long enough that a short
  /// burst, such as a few hundred packets, does not count as a high rate.
  private static final long WINDOW_NS = TimeUnit.MILLISECONDS.toNanos(20);

  /// The rate counts as high if the average interval between packets is at most this long.
  private static final long MAX_NS_PER_PACKET = TimeUnit.SECONDS.toNanos(1) / 25_000;

  /// Blocks until a packet arrives, for at most the given number of nanoseconds.
  private final LongConsumer awaitPacket;

  /// Sleeps for the given number of nanoseconds, even if packets arrive.
  private final LongConsumer pause;

  private final LongSupplier clockNs;
  private long windowStartNs;

  /// The number of packets (the sum of the `work` arguments of [#idle]) in the current measurement
  /// window.
  private long windowWork;

  private boolean isRateHigh;

  /// Whether a duty cycle has done work since the last wait.
  private boolean wasBusy;

  /// Creates a wait strategy for the thread that drives `engine`.
  public ModeratedWait(PacketEngine engine) {
    this(engine::await, LockSupport::parkNanos, System::nanoTime);
  }

  ModeratedWait(LongConsumer awaitPacket, LongConsumer pause, LongSupplier clockNs) {
    this.awaitPacket = awaitPacket;
    this.pause = pause;
    this.clockNs = clockNs;
    windowStartNs = clockNs.getAsLong();
  }

  /// Waits if the last duty cycle did no work, and otherwise returns at once. Call it after every
  /// duty cycle.
  ///
  /// @param work the amount of work that the cycle did, such as the result of
  ///   [PacketEngine#doWork]. It is treated as a number of packets
  /// @param timeoutNs the maximum time to wait
  public void idle(int work, long timeoutNs) {
    if (work > 0) {
      windowWork += work;
      wasBusy = true;
      return;
    }
    long nowNs = clockNs.getAsLong();
    if (nowNs - windowStartNs >= WINDOW_NS) {
      isRateHigh = windowWork * MAX_NS_PER_PACKET >= nowNs - windowStartNs;
      windowStartNs = nowNs;
      windowWork = 0;
    }
    if (wasBusy && isRateHigh) {
      pause.accept(Math.min(PAUSE_NS, timeoutNs));
    } else {
      awaitPacket.accept(timeoutNs);
    }
    wasBusy = false;
  }
}
