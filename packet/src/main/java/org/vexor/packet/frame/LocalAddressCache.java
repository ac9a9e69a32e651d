package org.vexor.packet.frame;

/// Remembers the local address that each recent peer sent to, for a port that is bound to the
/// wildcard address. Replies to the peer use it as their source address. An address is passed as
/// its upper and lower 64 bits, as in [org.vexor.packet.Endpoint].
///
/// This is a fixed-size, direct-mapped cache: on a collision, the later peer replaces the earlier
/// one. Not thread-safe, and does not allocate after construction.
public final class LocalAddressCache {
  /// An instance that remembers nothing, for ports that are bound to a specific address.
  public static final LocalAddressCache NONE = new LocalAddressCache(0);

  /// Returned by [#find] if the peer is not in the cache.
  public static final int UNKNOWN = -1;

  /// The cache has 2^12 entries, many times the number of peers that a busy server sees between a
  /// request and its reply.
  private static final int INDEX_BITS = 12;

  /// An entry holds the peer's hash and the two halves of the local address. A fourth long pads it,
  /// so that entries pack evenly into cache lines.
  private static final int LONGS_PER_ENTRY = 4;

  private final long[] entries;

  private LocalAddressCache(int entryCount) {
    entries = new long[LONGS_PER_ENTRY * entryCount];
  }

  /// Creates an empty cache.
  public static LocalAddressCache create() {
    return new LocalAddressCache(1 << INDEX_BITS);
  }

  /// Records that a peer sent a datagram to the local address whose upper and lower halves are
  /// `high` and `low`. This replaces the peer's previous entry, or that of a colliding peer. Does
  /// nothing on [#NONE].
  public void note(long peerHigh, long peerLow, int peerPort, long high, long low) {
    if (entries.length == 0) {
      return;
    }
    long peerHash = peerHash(peerHigh, peerLow, peerPort);
    int entryIndex = entryIndex(peerHash);
    if (entries[entryIndex] != peerHash
        || entries[entryIndex + 2] != low
        || entries[entryIndex + 1] != high) {
      entries[entryIndex] = peerHash;
      entries[entryIndex + 1] = high;
      entries[entryIndex + 2] = low;
    }
  }

  /// Returns the index of a peer's entry, to be passed to [#high] and [#low], or [#UNKNOWN] if the
  /// peer has no entry.
  public int find(long peerHigh, long peerLow, int peerPort) {
    if (entries.length == 0) {
      return UNKNOWN;
    }
    long peerHash = peerHash(peerHigh, peerLow, peerPort);
    int entryIndex = entryIndex(peerHash);
    return entries[entryIndex] == peerHash ? entryIndex : UNKNOWN;
  }

  /// Returns the upper half of the local address in an entry.
  public long high(int entryIndex) {
    return entries[entryIndex + 1];
  }

  /// Returns the lower half of the local address in an entry.
  public long low(int entryIndex) {
    return entries[entryIndex + 2];
  }

  /// Returns a non-zero hash of an address and port. Collisions are negligible at 63 bits.
  private static long peerHash(long high, long low, int port) {
    long hash = (low ^ (long) port << 40) * 0x9E37_79B9_7F4A_7C15L;
    return (hash ^ hash >>> 32 ^ high) * 0xC2B2_AE3D_27D4_EB4FL | 1;
  }

  private static int entryIndex(long peerHash) {
    return (int) (peerHash >>> (Long.SIZE - INDEX_BITS)) * LONGS_PER_ENTRY;
  }
}
