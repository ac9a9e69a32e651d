package org.vexor.masque.proxy.limit;

import org.vexor.base.TokenBucket;

/// The rate limit of one client, shared by all its tunnels. It consists of one token bucket for
/// datagrams and one for bytes, each with a capacity of one second of traffic. A rate of 0 means no
/// limit. Thread-safe; [#take] does not lock if there is no limit.
public final class ClientRateLimiter {
  private static final double NANOS_PER_SECOND = 1e9;

  private volatile boolean limited;
  private long datagramsPerSecond;
  private long bytesPerSecond;
  private TokenBucket datagramBucket = newBucket(0);
  private TokenBucket byteBucket = newBucket(0);

  /// The latest timestamp that any caller has supplied. The buckets use it so that time never goes
  /// backwards when threads race.
  private long latestNs = Long.MIN_VALUE;

  ClientRateLimiter(long datagramsPerSecond, long bytesPerSecond) {
    setRates(datagramsPerSecond, bytesPerSecond);
  }

  /// Sets the rates per second. If either rate changes, both buckets are replaced.
  synchronized void setRates(long newDatagramRate, long newByteRate) {
    if (newDatagramRate != datagramsPerSecond || newByteRate != bytesPerSecond) {
      datagramsPerSecond = newDatagramRate;
      bytesPerSecond = newByteRate;
      datagramBucket = newBucket(newDatagramRate);
      byteBucket = newBucket(newByteRate);
      limited = newDatagramRate > 0 || newByteRate > 0;
    }
  }

  private static TokenBucket newBucket(long perSecond) {
    return new TokenBucket((double) perSecond, (double) perSecond, 0);
  }

  /// Takes the tokens for one datagram of `length` bytes, if they are available.
  ///
  /// @param nowNs the current `System.nanoTime`
  /// @return false if the datagram exceeds the rate limit
  public boolean take(int length, long nowNs) {
    if (!limited) {
      return true;
    }
    synchronized (this) {
      latestNs = Math.max(latestNs, nowNs);
      boolean hasEnoughTokens =
          (datagramsPerSecond == 0 || datagramBucket.available(latestNs) >= 1)
              && (bytesPerSecond == 0 || byteBucket.available(latestNs) >= length);
      if (hasEnoughTokens) {
        datagramBucket.take(1, latestNs);
        byteBucket.take(length, latestNs);
      }
      return hasEnoughTokens;
    }
  }

  /// Takes the tokens for `length` bytes of a TCP stream. Stream data cannot be dropped, so the
  /// tokens are always taken, and the balance of the byte bucket may become negative. If the bucket
  /// is then less than half full, the stream must pause until it is half full again, which leaves
  /// tokens for the client's datagrams.
  ///
  /// @param nowNs the current `System.nanoTime`
  /// @return the nanoseconds for which the stream must pause; 0 if the bucket is at least half
  ///   full, or if there is no byte limit
  public synchronized long charge(int length, long nowNs) {
    if (bytesPerSecond == 0) {
      return 0;
    }
    latestNs = Math.max(latestNs, nowNs);
    byteBucket.take(length, latestNs);
    return (long)
        Math.max(0, (0.5 - byteBucket.available(latestNs) / bytesPerSecond) * NANOS_PER_SECOND);
  }

  /// Returns whether both buckets are full, so that this object is equivalent to a new one.
  synchronized boolean isFull(long nowNs) {
    latestNs = Math.max(latestNs, nowNs);
    return (datagramsPerSecond == 0 || datagramBucket.available(latestNs) >= datagramsPerSecond)
        && (bytesPerSecond == 0 || byteBucket.available(latestNs) >= bytesPerSecond);
  }

  /// Whether any limit is set.
  public boolean isLimited() {
    return limited;
  }
}
