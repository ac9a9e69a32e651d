package org.vexor.packet.frame;

import java.time.Instant;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// Converts a socket's receive timestamps from the wall clock to `System.nanoTime`. The two clocks
/// run at the same rate, so their offset changes only when the wall clock steps. Not thread-safe.
public final class ArrivalClock {
  private static final long MAX_AGE_NS = TimeUnit.MINUTES.toNanos(1);

  /// No datagram waits this long, so such a value is not a timestamp.
  private static final long IMPOSSIBLE_AGE_NS = TimeUnit.DAYS.toNanos(30);

  private final LongSupplier clockNs;
  private final LongSupplier unixNs;
  private long offsetNs;
  private long lastReadNs;

  public ArrivalClock() {
    this(System::nanoTime, ArrivalClock::wallClockNs);
  }

  ArrivalClock(LongSupplier clockNs, LongSupplier unixNs) {
    this.clockNs = clockNs;
    this.unixNs = unixNs;
    measureOffset(clockNs.getAsLong());
  }

  private static long wallClockNs() {
    Instant now = Instant.now();
    return TimeUnit.SECONDS.toNanos(now.getEpochSecond()) + now.getNano();
  }

  /// Returns a datagram's arrival time.
  ///
  /// @param timestampNs the kernel's timestamp, in nanoseconds since the Unix epoch
  /// @param readNs when the datagram's batch was read
  public long arrivalNs(long timestampNs, long readNs) {
    if (readNs != lastReadNs) {
      lastReadNs = readNs;
      measureOffset(clockNs.getAsLong());
    }
    return ifPlausible(timestampNs - offsetNs, readNs);
  }

  /// Moves the offset no further than this measurement requires, so that a thread that is preempted
  /// between the clock readings adds no error.
  private void measureOffset(long beforeNs) {
    long wallNs = unixNs.getAsLong();
    offsetNs = Math.clamp(offsetNs, wallNs - clockNs.getAsLong(), wallNs - beforeNs);
  }

  /// Returns `arrivalNs`, but at most a minute before `readNs`, so that a datagram from before a
  /// long pause does not look new. Returns `readNs` if the timestamp is missing or in the future.
  public static long ifPlausible(long arrivalNs, long readNs) {
    long ageNs = readNs - arrivalNs;
    boolean isValid = arrivalNs != 0 && ageNs >= 0 && ageNs < IMPOSSIBLE_AGE_NS;
    return isValid ? readNs - Math.min(ageNs, MAX_AGE_NS) : readNs;
  }
}
