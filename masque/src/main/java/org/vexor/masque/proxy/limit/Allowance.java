package org.vexor.masque.proxy.limit;

/// The rate limit of one client: token buckets for datagrams and bytes, each holding one second's
/// worth. Shared by all its tunnels. Thread-safe; takes no lock when there is no limit.
public final class Allowance {
  private static final double NANOS = 1e9;

  private volatile boolean limited;
  private long datagramsPerSecond;
  private long bytesPerSecond;
  private double datagrams;
  private double bytes;
  private long filledNs = Long.MIN_VALUE;

  Allowance(long datagramsPerSecond, long bytesPerSecond) {
    setRates(datagramsPerSecond, bytesPerSecond);
  }

  synchronized void setRates(long newDatagrams, long newBytes) {
    if (newDatagrams != datagramsPerSecond || newBytes != bytesPerSecond) {
      datagramsPerSecond = newDatagrams;
      bytesPerSecond = newBytes;
      datagrams = newDatagrams;
      bytes = newBytes;
      limited = newDatagrams > 0 || newBytes > 0;
    }
  }

  private void refill(long nowNs) {
    double passed = filledNs == Long.MIN_VALUE ? 0 : Math.max(0, nowNs - filledNs) / NANOS;
    filledNs = Math.max(filledNs, nowNs);
    datagrams = Math.min((double) datagramsPerSecond, datagrams + passed * datagramsPerSecond);
    bytes = Math.min((double) bytesPerSecond, bytes + passed * bytesPerSecond);
  }

  /// Takes the tokens for one datagram, if they are available.
  ///
  /// @param nowNs monotonic
  public boolean take(int length, long nowNs) {
    if (!limited) {
      return true;
    }
    synchronized (this) {
      refill(nowNs);
      boolean enough =
          (datagramsPerSecond == 0 || datagrams >= 1) && (bytesPerSecond == 0 || bytes >= length);
      if (enough) {
        datagrams -= 1;
        bytes -= length;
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
    refill(nowNs);
    bytes -= length;
    return (long) Math.max(0, (0.5 - bytes / bytesPerSecond) * NANOS);
  }

  synchronized boolean isFull(long nowNs) {
    refill(nowNs);
    return (datagramsPerSecond == 0 || datagrams >= datagramsPerSecond)
        && (bytesPerSecond == 0 || bytes >= bytesPerSecond);
  }

  /// Whether any limit is set.
  public boolean isLimited() {
    return limited;
  }
}
