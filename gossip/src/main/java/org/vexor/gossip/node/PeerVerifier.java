package org.vexor.gossip.node;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.vexor.base.BoundedMaps;
import org.vexor.gossip.crds.ContactInfo;
import org.vexor.gossip.crds.CrdsValue;
import org.vexor.gossip.crds.SocketKey;
import org.vexor.gossip.ping.Peer;
import org.vexor.gossip.ping.PingCache;
import org.vexor.gossip.table.CrdsTable;
import org.vexor.packet.Endpoint;
import org.vexor.solana.Hash;
import org.vexor.solana.Pubkey;

/// Verifies peers' gossip addresses by ping, and holds back their contact infos until they respond.
final class PeerVerifier {
  /// Maximum number of contact infos awaiting a pong; the oldest is evicted first.
  private static final int MAX_PENDING = 8192;

  /// The maximum number of repeated pings per pending contact info, which cover packet loss. With
  /// more retries, an unverified address would receive more bytes than the contact info that
  /// triggered the pings, which would allow an amplification attack.
  private static final int MAXIMUM_RETRIES = 2;

  private final Pubkey self;
  private final CrdsTable table;
  private final PingCache pings;
  private final MessageOutput outbox;
  private final Map<Peer, Pending> pending = BoundedMaps.fifo(MAX_PENDING);

  PeerVerifier(Pubkey self, CrdsTable table, PingCache pings, MessageOutput outbox) {
    this.self = self;
    this.table = table;
    this.pings = pings;
    this.outbox = outbox;
  }

  /// Returns whether the contact's gossip address is verified. If not, pings it and holds `value`
  /// until the pong arrives.
  boolean isReachable(CrdsValue value, ContactInfo info, long nowMs) {
    Optional<Endpoint> gossip = info.socket(SocketKey.GOSSIP);
    if (gossip.isEmpty()) {
      return false;
    }
    var peer = new Peer(info.owner(), gossip.get());
    if (isVerified(peer, nowMs)) {
      return true;
    }
    pending.put(peer, new Pending(value, MAXIMUM_RETRIES));
    return false;
  }

  /// Returns whether the peer has answered a ping recently enough to count as verified. Also sends
  /// the peer a ping if one is due.
  boolean isVerified(Peer peer, long nowMs) {
    if (pings.isFresh(peer, nowMs)) {
      return true;
    }
    pings.newPing(peer, nowMs).ifPresent(token -> outbox.ping(token, peer.address()));
    return pings.isVerified(peer, nowMs);
  }

  /// Pings unresponsive peers again and drops those without retries left. Called every pull round.
  void retry(long nowMs) {
    pending
        .entrySet()
        .removeIf(
            entry -> {
              Optional<Hash> token = pings.newPing(entry.getKey(), nowMs);
              Pending current = entry.getValue();
              if (token.isEmpty() || current.retriesLeft() == 0) {
                return token.isPresent();
              }
              outbox.ping(token.get(), entry.getKey().address());
              entry.setValue(new Pending(current.value(), current.retriesLeft() - 1));
              return false;
            });
  }

  /// Removes and returns the contact info that was waiting for this peer's pong, if any.
  Optional<CrdsValue> takePending(Peer peer) {
    return Optional.ofNullable(pending.remove(peer)).map(Pending::value);
  }

  /// Returns the verified peers, at most one per address, and pings the unverified ones. Renewals
  /// are left to [#isReachable], which spreads them over the peers' refresh period.
  List<Peer> verifiedPeers(long nowMs) {
    var peers = new ArrayList<Peer>(table.contactCount());
    table.forEachContact(
        entry -> {
          if (entry.value().data() instanceof ContactInfo info && !info.owner().equals(self)) {
            info.socket(SocketKey.GOSSIP)
                .map(gossip -> new Peer(info.owner(), gossip))
                .filter(peer -> pings.isVerified(peer, nowMs) || isVerified(peer, nowMs))
                .filter(this::ownsAddress)
                .ifPresent(peers::add);
          }
        });
    return peers;
  }

  private boolean ownsAddress(Peer peer) {
    return table.ownerOfGossip(peer.address()).filter(peer.identity()::equals).isPresent();
  }

  /// Returns a peer's current gossip address, or empty if it is unknown or unverified.
  Optional<Endpoint> address(Pubkey identity, long nowMs) {
    return table
        .contact(identity)
        .flatMap(info -> info.socket(SocketKey.GOSSIP))
        .filter(gossip -> pings.isVerified(new Peer(identity, gossip), nowMs));
  }

  private record Pending(CrdsValue value, int retriesLeft) {}
}
