package org.vexor.masque;

import java.util.concurrent.TimeUnit;

/// Models the serialization delay of one direction of a link. Thread-safe.
final class LinkShaper {
  private long bitsPerSecond;
  private long freeNs = System.nanoTime();

  /// @param bits bits per second; 0 for unlimited
  synchronized void rate(long bits) {
    bitsPerSecond = bits;
  }

  /// Queues bytes for transmission.
  ///
  /// @return nanoseconds until they have been transmitted
  synchronized long transmit(int bytes) {
    long nowNs = System.nanoTime();
    if (bitsPerSecond == 0) {
      return 0;
    }
    long startNs = Math.max(nowNs, freeNs);
    freeNs = startNs + TimeUnit.SECONDS.toNanos(Byte.SIZE * (long) bytes) / bitsPerSecond;
    return freeNs - nowNs;
  }
}
