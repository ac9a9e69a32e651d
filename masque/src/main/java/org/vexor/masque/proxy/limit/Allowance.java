package org.vexor.masque.proxy.limit;

import org.vexor.base.TokenBucket;

/// The rate limit of one client: token buckets for datagrams and bytes, each holding one second's
/// worth. Shared by all its tunnels. Thread-safe; takes no lock when there is no limit.
public final class Allowance {
  private static final double NANOS = 1e9;

  private volatile boolean limited;
  private long datagramsPerSecond;
  private long bytesPerSecond;
  private TokenBucket datagrams = bucket(0);
  private TokenBucket bytes = bucket(0);

  /// The latest time that any thread has passed in.
  private long latestNs = Long.MIN_VALUE;

  Allowance(long datagramsPerSecond, long bytesPerSecond) {
    setRates(datagramsPerSecond, bytesPerSecond);
  }

  synchronized void setRates(long newDatagrams, long newBytes) {
    if (newDatagrams != datagramsPerSecond || newBytes != bytesPerSecond) {
      datagramsPerSecond = newDatagrams;
      bytesPerSecond = newBytes;
      datagrams = bucket(newDatagrams);
      bytes = bucket(newBytes);
      limited = newDatagrams > 0 || newBytes > 0;
    }
  }

  private static TokenBucket bucket(long perSecond) {
    return new TokenBucket((double) perSecond, (double) perSecond, 0);
  }

  /// Takes the tokens for one datagram, if they are available.
  ///
  /// @param nowNs monotonic
  public boolean take(int length, long nowNs) {
    if (!limited) {
      return true;
    }
    synchronized (this) {
      latestNs = Math.max(latestNs, nowNs);
      boolean enough =
          (datagramsPerSecond == 0 || datagrams.available(latestNs) >= 1)
              && (bytesPerSecond == 0 || bytes.available(latestNs) >= length);
      if (enough) {
        datagrams.take(1, latestNs);
        bytes.take(length, latestNs);
      }
      return enough;
    }
  }

  /// Charges stream bytes, which cannot be dropped; the bucket may go into debt. Streams pause
  /// until it is half full, so that they do not starve the client's datagrams.
  ///
  /// @return nanoseconds for which the stream must pause
  public synchronized long charge(int length, long nowNs) {
    if (bytesPerSecond == 0) {
      return 0;
    }
    latestNs = Math.max(latestNs, nowNs);
    bytes.take(length, latestNs);
    return (long) Math.max(0, (0.5 - bytes.available(latestNs) / bytesPerSecond) * NANOS);
  }

  synchronized boolean isFull(long nowNs) {
    latestNs = Math.max(latestNs, nowNs);
    return (datagramsPerSecond == 0 || datagrams.available(latestNs) >= datagramsPerSecond)
        && (bytesPerSecond == 0 || bytes.available(latestNs) >= bytesPerSecond);
  }

  /// Whether any limit is set.
  public boolean isLimited() {
    return limited;
  }
}
