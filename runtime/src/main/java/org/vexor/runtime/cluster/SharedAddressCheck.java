package org.vexor.runtime.cluster;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.vexor.gossip.crds.ContactInfo;
import org.vexor.gossip.crds.SocketKey;
import org.vexor.gossip.node.KnownContact;
import org.vexor.gossip.node.UnverifiedContacts;
import org.vexor.packet.Endpoint;
import org.vexor.runtime.health.Problem;
import org.vexor.solana.Pubkey;
import org.vexor.solana.cluster.AddressSpace;

/// Decides whether the TVU may be advertised. Agave's turbine serves one node per IP address
/// (`dedup_tvu_addrs` in turbine/src/cluster_nodes.rs), so a second TVU could cut off the first.
/// The rule does not apply to private addresses, nor to a cluster that runs on one host. One thread
/// calls [#update]; [#neighbor] is thread-safe.
final class SharedAddressCheck {
  /// The minimum time for peer discovery. It exceeds the 7.5 s in which every node refreshes its
  /// contact info.
  private static final long MIN_DISCOVERY_NS = TimeUnit.SECONDS.toNanos(8);

  private static final long MAX_DISCOVERY_NS = TimeUnit.SECONDS.toNanos(40);

  /// Discovery ends when the peer table has not grown by 1 % for this long.
  private static final long SETTLED_NS = TimeUnit.SECONDS.toNanos(4);

  /// How long the previous process's result stands in for discovery, which a node without
  /// connectivity never completes.
  private static final long RESTART_GRACE_NS = TimeUnit.SECONDS.toNanos(60);

  private static final int MIN_HOLD_SECONDS = 10;
  private static final int HOLD_JITTER_SECONDS = 30;

  /// Another node whose TVU is on this node's IP address.
  ///
  /// @param wallclockMs the Unix time of its latest contact info
  /// @param isStopped whether it is a staked node that no longer renews its contact info
  record Neighbor(Pubkey identity, Endpoint tvu, long wallclockMs, boolean isStopped) {
    Problem describe(boolean isOursAdvertised) {
      String reason =
          "node %s has its TVU on the same IP address (%s), and turbine serves one node per address"
              .formatted(identity, tvu);
      if (isStopped) {
        return new Problem(
            Problem.Kind.BAD_SHREDS,
            reason
                + "; that validator stopped at %s, but Agave keeps serving a staked node for 48 hours"
                    .formatted(Instant.ofEpochMilli(wallclockMs).truncatedTo(ChronoUnit.SECONDS)),
            "use another IP address, start that validator on another one, or wait");
      }
      String fix = "use another IP address, or have that node forward its shreds to this one";
      return isOursAdvertised
          ? new Problem(Problem.Kind.BAD_SHREDS, reason + ", so one of the two gets no shreds", fix)
          : new Problem(
              Problem.Kind.BAD_SHREDS,
              reason + ", so this node's TVU is not advertised",
              fix + "; --advertise-shared-tvu overrides this, and may cut that node off");
    }
  }

  private final LongSupplier startMs;
  private final Predicate<Endpoint> wasAlone;

  /// The delay before advertising again after a neighbor has left. It differs by identity, so that
  /// two nodes that both withdrew their TVU do not advertise again at the same time.
  private final long holdNs;

  private OptionalLong firstUpdateNs = OptionalLong.empty();
  private boolean isAlone;
  private int peers;
  private long firstPeerNs;
  private long grownNs;
  private boolean isDiscovered;
  private boolean hadNeighbor;
  private long neighborSeenNs;
  private volatile Optional<Neighbor> neighbor = Optional.empty();

  /// @param startMs the Unix time at which this node started; it changes when the wall clock is
  ///   corrected
  /// @param wasAlone whether the previous process recently had the only TVU on an address
  SharedAddressCheck(Pubkey identity, LongSupplier startMs, Predicate<Endpoint> wasAlone) {
    this.wasAlone = wasAlone;
    this.startMs = startMs;
    holdNs =
        TimeUnit.SECONDS.toNanos(
            MIN_HOLD_SECONDS + Math.floorMod(identity.hashCode(), HOLD_JITTER_SECONDS));
  }

  static boolean appliesTo(Endpoint tvu) {
    return AddressSpace.GLOBAL.contains(tvu.high(), tvu.low());
  }

  /// Looks for a neighbor among the peers, and returns whether `tvu` may be advertised.
  ///
  /// A stopped validator that was never verified is reported, but does not prevent advertising: it
  /// has no shreds to lose, and validators that have restarted since then no longer know it.
  boolean update(
      Endpoint tvu,
      List<KnownContact> contacts,
      List<UnverifiedContacts.Contact> unverified,
      long nowNs) {
    firstUpdateNs = OptionalLong.of(firstUpdateNs.orElse(nowNs));
    if (!appliesTo(tvu)) {
      isAlone = false;
      neighbor = Optional.empty();
      return true;
    }
    discover(contacts.size(), nowNs);
    Optional<Neighbor> running = Optional.empty();
    Optional<Neighbor> stopped = Optional.empty();
    boolean isUndecided = false;
    if (contacts.stream().anyMatch(contact -> isOnOtherHost(contact.info(), tvu))) {
      running = contacts.stream().flatMap(each -> asNeighbor(each.info(), tvu, false)).findFirst();
      for (Neighbor other :
          unverified.stream()
              .flatMap(each -> asNeighbor(each.info(), tvu, !each.isActive()))
              .toList()) {
        if (other.isStopped()) {
          stopped = Optional.of(other);
        } else if (other.wallclockMs() <= startMs.getAsLong()) {
          // A neighbor renews its contact info; an earlier run of this node lets it expire.
          isUndecided = true;
        } else if (running.isEmpty()) {
          running = Optional.of(other);
        }
      }
    }
    neighbor = running.isPresent() ? running : stopped;
    if (running.isPresent()) {
      hadNeighbor = true;
      neighborSeenNs = nowNs;
    }
    isAlone = isDiscovered && !isUndecided && (!hadNeighbor || nowNs - neighborSeenNs >= holdNs);
    return isAlone
        || (!hadNeighbor
            && !isUndecided
            && nowNs - firstUpdateNs.getAsLong() < RESTART_GRACE_NS
            && wasAlone.test(tvu));
  }

  /// Whether this process has itself established that its public address has no other TVU. Call it
  /// on the thread that calls [#update].
  boolean isAlone() {
    return isAlone;
  }

  private void discover(int count, long nowNs) {
    if (peers == 0) {
      firstPeerNs = nowNs;
    }
    if (count > peers + peers / 100) {
      peers = count;
      grownNs = nowNs;
    }
    long elapsedNs = nowNs - firstPeerNs;
    isDiscovered |=
        elapsedNs >= MAX_DISCOVERY_NS
            || (elapsedNs >= MIN_DISCOVERY_NS && nowNs - grownNs >= SETTLED_NS);
  }

  private static boolean isOnOtherHost(ContactInfo info, Endpoint tvu) {
    return info.socket(SocketKey.GOSSIP).filter(gossip -> !isSameHost(gossip, tvu)).isPresent();
  }

  /// Returns the peer as a neighbor if its TVU is on this node's IP address. An entry that has this
  /// node's port and predates its start is ignored: its shreds arrive here.
  private Stream<Neighbor> asNeighbor(ContactInfo info, Endpoint tvu, boolean isStopped) {
    return info.socket(SocketKey.TVU).stream()
        .filter(other -> isSameHost(other, tvu))
        .filter(other -> other.port() != tvu.port() || info.wallclockMs() > startMs.getAsLong())
        .map(other -> new Neighbor(info.owner(), other, info.wallclockMs(), isStopped));
  }

  private static boolean isSameHost(Endpoint one, Endpoint other) {
    return one.high() == other.high() && one.low() == other.low();
  }

  Optional<Neighbor> neighbor() {
    return neighbor;
  }
}
