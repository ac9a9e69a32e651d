package org.vexor.masque.proxy.tunnel;

import java.util.concurrent.ThreadLocalRandom;
import org.agrona.collections.Long2LongHashMap;
import org.jspecify.annotations.Nullable;
import org.vexor.masque.proxy.policy.AddressPolicy;
import org.vexor.masque.proxy.policy.Verdict;
import org.vexor.packet.Endpoint;

/// Filters the destinations of a tunnel that can send to many peers (CONNECT-IP or bound UDP). Not
/// thread-safe.
///
/// The filter applies access control. It caches each decision for one second, or until the settings
/// are reloaded if that is earlier. It also limits the number of datagrams that are sent to a peer
/// that has never responded (`ProxyLimits.maxUnansweredDatagrams`).
///
/// Parameters named `high` and `low` are the upper and lower 64 bits of an IPv6 or IPv4-mapped
/// address.
public final class PeerFilter {
  /// The value to pass as the port of a non-initial IP fragment, which carries no port.
  public static final int FRAGMENT = -1;

  /// 2^64 divided by the golden ratio, the multiplier for Fibonacci hashing.
  private static final long HASH_MULTIPLIER = 0x9e3779b97f4a7c15L;

  /// How long a decision is cached. Decisions must expire because the host's own addresses, which
  /// are denied, can change without a reload.
  private static final long DECISION_TTL_NS = 1_000_000_000;

  private static final int MAX_PEERS = 16_384;

  /// The value in [#sentCountByPeer] for a peer that has responded.
  private static final long HAS_RESPONDED = -1;

  private final Session session;
  private final @Nullable CachedDecision[] decisionCache;
  private final long seed = ThreadLocalRandom.current().nextLong();

  /// The number of datagrams sent to each peer, or [#HAS_RESPONDED] once the peer has responded.
  /// The key is the hash of the peer's address. The map is cleared when it reaches [#MAX_PEERS]
  /// entries.
  private final Long2LongHashMap sentCountByPeer = new Long2LongHashMap(0);

  private static final class CachedDecision {
    private @Nullable AddressPolicy policy;
    private long high;
    private long low;
    private int port;
    private long expiresNs;
    private boolean allowed;
  }

  /// Creates a filter that uses the current settings of `session`.
  ///
  /// @param cacheSize the number of access control decisions to cache
  public PeerFilter(Session session, int cacheSize) {
    this.session = session;
    decisionCache = new CachedDecision[cacheSize];
  }

  private long hash(long high, long low) {
    return (Long.rotateLeft((high ^ seed) * HASH_MULTIPLIER, Integer.SIZE) ^ low) * HASH_MULTIPLIER;
  }

  /// Whether access control allows the destination. Allocates only on a cache miss.
  ///
  /// @param port 0 for a protocol without ports, or [#FRAGMENT]
  public boolean allows(long high, long low, int port, long nowNs) {
    long mixed = ((hash(high, low) + port) * HASH_MULTIPLIER) >>> Integer.SIZE;
    int index = (int) ((mixed * decisionCache.length) >>> Integer.SIZE);
    CachedDecision entry = decisionCache[index];
    if (entry == null) {
      entry = new CachedDecision();
      decisionCache[index] = entry;
    }
    AddressPolicy policy = session.settings().policy();
    if (!policy.equals(entry.policy)
        || entry.low != low
        || entry.high != high
        || entry.port != port
        || entry.expiresNs - nowNs <= 0) {
      entry.policy = policy;
      entry.high = high;
      entry.low = low;
      entry.port = port;
      entry.expiresNs = nowNs + DECISION_TTL_NS;
      entry.allowed = isAllowed(policy, high, low, port);
    }
    return entry.allowed;
  }

  /// Fails closed while the host's own addresses cannot be listed.
  private static boolean isAllowed(AddressPolicy policy, long high, long low, int port) {
    try {
      return port == FRAGMENT
          ? policy.allowsFragment(high, low)
          : policy.check(Endpoint.address(high, low), port) instanceof Verdict.Allowed;
    } catch (IllegalStateException _) {
      return false; // OwnAddresses has reported it.
    }
  }

  /// Counts a datagram that is about to be sent to a peer, and returns whether it may be sent.
  ///
  /// @return false if the peer has never responded and the limit is reached
  public boolean maySend(long high, long low) {
    int limit = session.settings().limits().maxUnansweredDatagrams();
    if (limit == 0) {
      return true;
    }
    long key = hash(high, low);
    long sentCount = sentCountByPeer.get(key);
    if (sentCount == 0 && sentCountByPeer.size() >= MAX_PEERS) {
      sentCountByPeer.clear();
    }
    if (sentCount != HAS_RESPONDED) {
      sentCountByPeer.put(key, sentCount + 1);
    }
    return sentCount < limit;
  }

  /// Records that a peer has responded, which lifts the limit for it.
  public void received(long high, long low) {
    if (!sentCountByPeer.isEmpty()) {
      long _ = sentCountByPeer.replace(hash(high, low), HAS_RESPONDED);
    }
  }
}
