package org.vexor.bench.mainnet;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.vexor.gossip.crds.ContactInfo;
import org.vexor.gossip.crds.SocketKey;
import org.vexor.packet.Endpoint;

/// What the peers know of an unstaked node, by Agave's rules. A peer accepts its contact info from
/// a push, never from a pull request, and only after a pong (`verify_gossip_addr`). An accepted
/// update reaches the other peers without delay. Times are monotonic. Not thread-safe.
final class NodeContact {
  /// `CRDS_GOSSIP_PULL_CRDS_TIMEOUT_MS`, counted from the contact info's wallclock.
  private static final int TIMEOUT_MS = 15_000;

  /// `GOSSIP_PING_CACHE_TTL`. A peer pings again after a quarter of it.
  private static final int PONG_TTL_MS = 1_280_000;

  private static final int PING_INTERVAL_MS = 1_500;

  /// `CLUSTER_NODES_CACHE_TTL`: how long a validator reuses its list of turbine peers.
  private static final int TURBINE_CACHE_MS = 5_000;

  private static final long LONG_AGO = Long.MIN_VALUE / 2;

  private final long[] pingMs = new long[GossipPeers.PEERS];
  private final long[] pongMs = new long[GossipPeers.PEERS];
  private final long[] cachePeriods = new long[Validators.STAKED];
  private final List<Optional<Endpoint>> cachedTvus =
      new ArrayList<>(Collections.nCopies(Validators.STAKED, Optional.empty()));
  private Optional<ContactInfo> contact = Optional.empty();
  private long signedMs;

  NodeContact() {
    Arrays.fill(cachePeriods, LONG_AGO);
    forgetPongs();
  }

  /// A pong holds for one identity and gossip address; call this when either changes.
  void forgetPongs() {
    Arrays.fill(pingMs, LONG_AGO);
    Arrays.fill(pongMs, LONG_AGO);
  }

  /// Returns whether the peer must ping the node now, and assumes that it does.
  boolean takePing(int peer, long nowMs) {
    if (nowMs - pongMs[peer] <= PONG_TTL_MS / 4 || nowMs - pingMs[peer] < PING_INTERVAL_MS) {
      return false;
    }
    pingMs[peer] = nowMs;
    return true;
  }

  void onPong(int peer, long nowMs) {
    pongMs[peer] = nowMs;
  }

  boolean isVerified(int peer, long nowMs) {
    return nowMs - pongMs[peer] <= PONG_TTL_MS;
  }

  /// @param ageMs the time since the contact info's wallclock
  void onPush(int peer, ContactInfo pushed, long ageMs, long nowMs) {
    if (isVerified(peer, nowMs) && contact.filter(stored -> !overrides(pushed, stored)).isEmpty()) {
      contact = Optional.of(pushed);
      signedMs = nowMs - Math.max(0, ageMs);
    }
  }

  private static boolean overrides(ContactInfo pushed, ContactInfo stored) {
    return pushed.outsetUs() == stored.outsetUs()
        ? pushed.wallclockMs() > stored.wallclockMs()
        : pushed.outsetUs() > stored.outsetUs();
  }

  /// An address that the node advertises; empty once its contact info has expired.
  Optional<Endpoint> address(SocketKey key, long nowMs) {
    return contact.filter(_ -> nowMs - signedMs < TIMEOUT_MS).flatMap(info -> info.socket(key));
  }

  /// Where a validator sends shreds. The validators' caches expire at evenly spread times.
  Optional<Endpoint> tvu(int validator, long nowMs) {
    long period =
        Math.floorDiv(nowMs + validator * TURBINE_CACHE_MS / Validators.STAKED, TURBINE_CACHE_MS);
    if (period != cachePeriods[validator]) {
      cachePeriods[validator] = period;
      cachedTvus.set(
          validator, address(SocketKey.TVU, nowMs).filter(_ -> isVerified(validator, nowMs)));
    }
    return cachedTvus.get(validator);
  }
}
