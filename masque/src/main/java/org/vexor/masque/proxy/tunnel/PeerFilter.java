package org.vexor.masque.proxy.tunnel;

import java.util.concurrent.ThreadLocalRandom;
import org.agrona.collections.Long2LongHashMap;
import org.jspecify.annotations.Nullable;
import org.vexor.masque.proxy.policy.AddressPolicy;
import org.vexor.masque.proxy.policy.Verdict;
import org.vexor.packet.Endpoint;

/// Access control and the `unanswered` limit for a tunnel with many peers. Verdicts are cached
/// until the next reload, for one second at most. Not thread-safe.
public final class PeerFilter {
  /// The port of a non-initial IP fragment.
  public static final int FRAGMENT = -1;

  /// The golden ratio, for Fibonacci hashing.
  private static final long MIXER = 0x9e3779b97f4a7c15L;

  /// How long a verdict is cached. It expires because the host's own addresses, which are denied,
  /// change without a reload.
  private static final long VERDICT_NS = 1_000_000_000;

  private static final int MAX_PEERS = 16_384;
  private static final long ANSWERED = -1;

  private final Session session;
  private final @Nullable Entry[] verdicts;
  private final long seed = ThreadLocalRandom.current().nextLong();

  /// Datagrams sent to each address that has not responded, by the hash of the address.
  private final Long2LongHashMap unanswered = new Long2LongHashMap(0);

  private static final class Entry {
    private @Nullable AddressPolicy policy;
    private long high;
    private long low;
    private int port;
    private long untilNs;
    private boolean allowed;
  }

  /// @param cacheSize number of cached verdicts
  public PeerFilter(Session session, int cacheSize) {
    this.session = session;
    verdicts = new Entry[cacheSize];
  }

  private long hash(long high, long low) {
    return (Long.rotateLeft((high ^ seed) * MIXER, Integer.SIZE) ^ low) * MIXER;
  }

  /// Whether access control allows the destination. Allocates only on a cache miss.
  ///
  /// @param port 0 for a protocol without ports, or [#FRAGMENT]
  public boolean allows(long high, long low, int port, long nowNs) {
    long mixed = ((hash(high, low) + port) * MIXER) >>> Integer.SIZE;
    int index = (int) ((mixed * verdicts.length) >>> Integer.SIZE);
    Entry entry = verdicts[index];
    if (entry == null) {
      entry = new Entry();
      verdicts[index] = entry;
    }
    AddressPolicy policy = session.settings().policy();
    if (!policy.equals(entry.policy)
        || entry.low != low
        || entry.high != high
        || entry.port != port
        || entry.untilNs - nowNs <= 0) {
      entry.policy = policy;
      entry.high = high;
      entry.low = low;
      entry.port = port;
      entry.untilNs = nowNs + VERDICT_NS;
      entry.allowed =
          port == FRAGMENT
              ? policy.allowsFragment(high, low)
              : policy.judge(Endpoint.address(high, low), port) instanceof Verdict.Allowed;
    }
    return entry.allowed;
  }

  /// Counts a datagram to an address.
  ///
  /// @return false if the address has never responded and the limit is reached
  public boolean maySend(long high, long low) {
    int limit = session.settings().limits().unanswered();
    if (limit == 0) {
      return true;
    }
    long key = hash(high, low);
    long sent = unanswered.get(key);
    if (sent == 0 && unanswered.size() >= MAX_PEERS) {
      unanswered.clear();
    }
    if (sent != ANSWERED) {
      unanswered.put(key, sent + 1);
    }
    return sent < limit;
  }

  /// Records a datagram from an address.
  public void received(long high, long low) {
    if (!unanswered.isEmpty()) {
      long _ = unanswered.replace(hash(high, low), ANSWERED);
    }
  }
}
