package org.vexor.masque;

import java.util.concurrent.TimeUnit;

/// Models the bandwidth of one direction of a network link, by computing how long each transmission
/// takes. Thread-safe.
final class LinkShaper {
  private long bitsPerSecond;
  private long busyUntilNs = System.nanoTime();

  /// Sets the bandwidth.
  ///
  /// @param newBitsPerSecond the bandwidth in bits per second, or 0 for unlimited
  synchronized void setBandwidth(long newBitsPerSecond) {
    bitsPerSecond = newBitsPerSecond;
  }

  /// Reserves the link for the transmission of `bytes` bytes, after all earlier transmissions.
  ///
  /// @return the nanoseconds from now until this transmission is complete
  synchronized long transmit(int bytes) {
    long nowNs = System.nanoTime();
    if (bitsPerSecond == 0) {
      return 0;
    }
    long startNs = Math.max(nowNs, busyUntilNs);
    busyUntilNs = startNs + TimeUnit.SECONDS.toNanos(Byte.SIZE * (long) bytes) / bitsPerSecond;
    return busyUntilNs - nowNs;
  }
}
